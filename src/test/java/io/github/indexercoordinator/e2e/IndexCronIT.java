package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.Installation;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.PhpShop;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests nodes with {@code magento.indexCron}, which replaces Magento's index cron group with the job
 * {@code index_cron}. The <em>watch</em> polls the changelogs and triggers that job. The shop's database is on a Unix
 * socket unless a test switches to TCP.
 */
@Tag("slow")
final class IndexCronIT {
    private static final String PRICE = "catalog_product_price";
    private static final String CRON = "index_cron";
    private static final String EXTENSIONS = "index_cron_extensions";
    private static final String WARMER = "  warm: { command: [sh, -c, 'echo warm >> var/trace'], after: ['index:%s'] }";
    private static final String PRICE_FOLLOWER =
            WARMER.replace("warm", "export").formatted(PRICE);

    private final RedisProcess redis = new RedisProcess();
    private final List<Node> nodes = new ArrayList<>();
    private String cronSettings = "";
    private String watch = "1s";

    @SuppressWarnings("NullAway.Init") // set before each test
    private PhpShop shop;

    @BeforeEach
    void open(@TempDir Path root) throws Exception {
        shop = PhpShop.open("index_cron", root);
        redis.start();
    }

    @AfterEach
    void stop() throws Exception {
        for (Node node : nodes) {
            node.stop();
        }
        redis.close();
    }

    /** Writes a configuration whose schedule almost never fires, so that every run in a test has a known cause. */
    private Path configure(String name, String more) throws IOException {
        return Files.writeString(
                shop.root().resolve(name + ".yaml"), """
        node: %s
        http: { port: 0, token: not-a-secret }
        redis: { waitAfterStart: false, uris: ["%s"] }
        magento: { root: ., discover: false, indexCron: true, watch: %s }
        indexers:
          index_cron: { schedule: "0 0 29 2 *"%s }
          catalog_product_price: { group: catalog }
          cataloginventory_stock: { group: catalog }
          customer_grid: {}
        %s
        """.formatted(name, redis.uri(), watch, cronSettings, more));
    }

    @CanIgnoreReturnValue
    private Node start(String name) throws Exception {
        return start(name, "");
    }

    private Node start(String name, String more) throws Exception {
        MagentoInstallations installations = new MagentoInstallations(Map.of(), "no-php", shop.root(), false);
        Node node =
                Node.withProcesses(new ConfigurationLoader(Map.of(), shop.root(), List.of(), () -> name, installations)
                        .load(configure(name, more)));
        nodes.add(node);
        node.deploy();
        node.awaitReady();
        return node;
    }

    private CoordinatorProcess command(String more, String arguments) throws IOException {
        return CoordinatorProcess.start(shop.root(), ("-c " + configure("cli", more) + " " + arguments).split(" "));
    }

    private void useWrapper(String redirection) throws IOException {
        Files.writeString(shop.root().resolve("wrapper"), "php \"$@\" " + redirection);
        cronSettings = ", command: [sh, wrapper, update-views.php]";
    }

    /**
     * Stores a report from PHP that lists no cron jobs of Magento extensions. Without a report, a node starts PHP after
     * three seconds to find out whether one is due.
     */
    private void reportNoExtensionJobs() throws Exception {
        shop.database().execute("INSERT INTO m2_flag VALUES ('indexer_coordinator_report', '{\"indexers\": []}')");
    }

    private void awaitTrace(String line) throws Exception {
        eventually(line, () -> shop.trace().contains(line));
    }

    @Test
    void changelogEntryTriggersOneRunThatStaysOutOfTheSharedHistory() throws Exception {
        Node node = start("web1");
        start("web2");
        shop.change("grid_view", 7);
        awaitTrace("purge grid_7");
        eventually(
                "the run is recorded",
                () -> node.http("GET", "/api/history?indexer=" + CRON).body().contains("succeeded"));
        assertThat(shop.trace())
                .containsOnlyOnce("cron/index/indexer_update_all_views")
                .doesNotContain("cron/index/indexer_clean_all_changelogs");
        assertThat(node.http("GET", "/api/history").body()).doesNotContain("changelog");
    }

    @Test
    void watchSpacingDelaysTheNextRunAcrossNodes() throws Exception {
        watch = "100ms, watchSpacing: 8s";
        start("web1");
        start("web2");
        Instant firstChange = Instant.now();
        shop.change("grid_view", 7);
        awaitTrace("purge grid_7");

        shop.change("grid_view", 8);

        awaitTrace("purge grid_8");
        eventually("both runs are announced", () -> cronStarts().size() >= 2);
        // The first run's event can be late on a busy host, but that run cannot start before its change.
        assertThat(Duration.between(firstChange, cronStarts().get(1))).isGreaterThan(Duration.ofMillis(7900));
    }

    /**
     * The start times of {@code index_cron} on all nodes. Either node can win a run, and its event bus carries only its
     * own events.
     */
    private List<Instant> cronStarts() {
        return nodes.stream()
                .flatMap(node -> node.events().of("lock-won", CRON).stream())
                .map(event -> Instant.parse(event.getString("at")))
                .sorted()
                .toList();
    }

    @Test
    void nodePassesKeepUnchangedListingsToPhp() throws Exception {
        shop.set("walker", "standard");
        shop.addStorefront();
        shop.set("documents", "in one request");
        shop.set("catalog-1-2", "{\"category_ids\": 3}");
        shop.set("stored-1-2", "{\"category_ids\": 3}");
        watch = "100ms, keepUnchangedListings: true";
        var unused = start("web1", "  catalogsearch_fulltext: {}");

        shop.change("catalogsearch_fulltext", 2);

        awaitTrace("purge cat_p_2");
        assertThat(shop.trace()).doesNotContain("purge cat_c_3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ">>var/log", "| sed 's/^/12:00:00 /'", "| sed 's/.*/{\"line\": \"&\"}/'"})
    void updatedIndexIsReportedAndItsDependentRunsAfterTheNextScheduledRun(String redirection) throws Exception {
        useWrapper(redirection);
        Node node = start("web1", WARMER.formatted("customer_grid"));
        shop.change("grid_view", 7);
        assertThat(node.events().first("released", CRON).getJsonArray("indexes"))
                .containsExactly("customer_grid");

        node.request(CRON, "minute");

        assertThat(node.events().first("released", "warm").getString("source")).isEqualTo("after:index:customer_grid");
        assertThat(shop.trace()).containsSubsequence("cron/index/indexer_clean_all_changelogs", "warm");
    }

    @Test
    void rebuiltIndexIsReportedAndStartsItsDependentAlthoughTheRunFails() throws Exception {
        shop.setStatus(PRICE, "invalid");
        shop.setStatus("cataloginventory_stock", "invalid");
        shop.set("fault-rebuild-" + PRICE, "always-throw");
        Node node = start("web1", WARMER.formatted("cataloginventory_stock"));
        node.request(CRON, "minute");

        assertThat(node.events().first("released", "warm").getString("source"))
                .isEqualTo("after:index:cataloginventory_stock");
        assertThat(shop.trace()).containsSubsequence("purge all_cataloginventory_stock", "warm");
        eventually(
                "the failed run lists the index",
                () -> new JsonObject(node.http("GET", "/api/history").body())
                        .getJsonArray("events").stream()
                                .map(JsonObject.class::cast)
                                .anyMatch(event -> "failed".equals(event.getString("outcome"))
                                        && event.getJsonArray("indexes", JsonArray.of())
                                                .contains("cataloginventory_stock")));
    }

    @Test
    void abandonedReindexIsRebuiltAndExtensionJobsRunSeparately() throws Exception {
        shop.setStatus(PRICE, "working");
        shop.set("application-lock", "free");
        shop.set("schedule-first", "* * * * *");
        Node node = start("web1");
        node.request(CRON, "minute");
        assertThat(node.events().first("released", PRICE).getString("outcome")).isEqualTo("succeeded");
        assertThat(node.events().first("released", EXTENSIONS).getString("outcome"))
                .isEqualTo("succeeded");
        assertThat(shop.trace()).contains("purge all_" + PRICE, "cron/index/first");
    }

    @Test
    void failureOfExtensionJobsIsResolvedAlthoughNoExtensionJobIsDue() throws Exception {
        reportNoExtensionJobs();
        Node node = start("web1");
        shop.set("fault-start", "throw");

        node.request(EXTENSIONS, "outage");
        awaitFailing(node, true);
        node.request(CRON, "minute");

        awaitFailing(node, false);
    }

    @Test
    void failedRebuildIsResolvedOnceItsIndexHasBecomeValid() throws Exception {
        shop.setStatus(PRICE, "invalid");
        shop.set("fault-rebuild-" + PRICE, "throw");
        Node node = start("web1");
        awaitFailing(node, true);

        shop.database()
                .execute("UPDATE m2_indexer_state SET status = 'valid', updated = UTC_TIMESTAMP() + INTERVAL 1 SECOND");
        shop.database().execute("DELETE FROM m2_flag WHERE flag_code LIKE '%unpurged%'");
        node.request(CRON, "minute");

        awaitFailing(node, false);
        assertThat(shop.trace()).doesNotContain("rebuild " + PRICE);
    }

    private static void awaitFailing(Node node, boolean expected) throws Exception {
        eventually(
                "failing is " + (expected ? "open" : "resolved"),
                () -> node.http("GET", "/api/status").body().contains("\"kind\":\"failing\"") == expected);
    }

    @Test
    void changesBeforeATriggeredReindexAreNotIndexedAgain() throws Exception {
        // The suspension keeps the watch from indexing the changes before the reindex does. Without the application
        // lock, it would indicate another process's rebuild.
        shop.set("application-lock", "on");
        shop.database().execute("UPDATE m2_mview_state SET status = 'suspended' WHERE view_id = '" + PRICE + "'");
        shop.change(PRICE, 1);
        shop.change(PRICE, 2);
        Node node = start("web1");
        node.request(PRICE, "reindex");
        JsonObject released = node.events().first("released", PRICE);
        assertThat(released.getString("outcome")).isEqualTo("succeeded");
        assertThat(released.getJsonArray("indexes")).containsExactly(PRICE);
        shop.change(PRICE, 3);
        awaitTrace("purge cat_p_3");
        assertThat(shop.trace()).filteredOn(line -> line.startsWith("index ")).containsExactly("index " + PRICE + " 3");
    }

    @Test
    void killedViewWhoseNameDiffersFromItsIndexerIsRepaired() throws Exception {
        shop.useTcp();
        shop.set("fault-grid_view", "kill");
        shop.change("grid_view", 7);
        JsonObject released = start("web1").events().first("released", CRON);
        assertThat(released.getJsonArray("repaired")).containsExactly("customer_grid");
        assertThat(shop.trace()).contains("purge grid_7");
    }

    @Test
    void killedViewUpdateWithMysqlOnAUnixSocketFailsAndLeavesTheViewWorking() throws Exception {
        shop.set("fault-grid_view", "kill");
        shop.change("grid_view", 7);

        JsonObject released = start("web1").events().first("released", CRON);

        assertThat(released.getString("outcome")).isEqualTo("failed");
        assertThat(workingViews()).containsExactly("grid_view");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", command: [sh, wrapper, update-views.php]"})
    void stopResetsOnlyTheInterruptedViewAndTheNextRunRecovers(String settings) throws Exception {
        Files.writeString(shop.root().resolve("wrapper"), "php \"$@\" 2>&1 | cat >>var/log");
        cronSettings = settings;
        shop.useTcp();
        Node node = startHeldUpdate();
        markAsCronWould(PRICE);

        stopNode(node);

        assertThat(workingViews()).containsExactly(PRICE);
        shop.set("release", "now");
        JsonObject next = start("web2").events().first("released", CRON);
        assertThat(next.getString("outcome")).isEqualTo("succeeded");
        assertThat(shop.trace()).containsSubsequence("hold grid_view", "index grid_view 7", "purge grid_7");
    }

    @Test
    void cancelResetsTheInterruptedView() throws Exception {
        shop.useTcp();
        Node node = startHeldUpdate();

        node.httpWithToken("POST", "/api/cancellations/" + CRON);

        assertThat(node.events().first("released", CRON).getJsonArray("repaired"))
                .containsExactly("customer_grid");
    }

    @Test
    void stopDoesNotResetAViewThatOnlyAnEarlierRunRecorded() throws Exception {
        shop.useTcp();
        stopNode(startHeldUpdate());
        assertThat(shop.database().query("SELECT JSON_VALUE(flag_data, '$.view') FROM m2_flag"))
                .contains("grid_view");
        shop.set("fault-start", "hold");
        Node node = start("web2");
        awaitTrace("hold start");
        markAsCronWould("grid_view");

        stopNode(node);

        assertThat(workingViews()).containsExactly("grid_view");
    }

    @Test
    void stopDoesNotResetAViewThatHasAdvancedSinceTheRunRecordedIt() throws Exception {
        shop.useTcp();
        Node node = startHeldUpdate();
        shop.database().execute("UPDATE m2_mview_state SET version_id = 1 WHERE view_id = 'grid_view'");

        assertStopLogsRemedy(node, "customer_grid");

        assertThat(workingViews()).containsExactly("grid_view");
    }

    @Test
    void stopWithMysqlOnAUnixSocketLeavesTheViewWorkingAndLogsTheRemedy() throws Exception {
        assertStopLogsRemedy(startHeldUpdate(), "customer_grid");

        assertThat(workingViews()).containsExactly("grid_view");
    }

    @Test
    void stoppedRebuildLogsTheRemedy() throws Exception {
        reportNoExtensionJobs();
        shop.useTcp();
        shop.setStatus(PRICE, "invalid");
        shop.set("fault-rebuild-" + PRICE, "hold");
        Node node = start("web1");
        awaitTrace("hold rebuild-" + PRICE);

        assertStopLogsRemedy(node, PRICE);
    }

    private Node startHeldUpdate() throws Exception {
        reportNoExtensionJobs();
        shop.set("fault-grid_view", "hold");
        shop.change("grid_view", 7);
        Node node = start("web1");
        awaitTrace("hold grid_view");
        return node;
    }

    private void markAsCronWould(String view) throws Exception {
        shop.database()
                .execute("UPDATE m2_mview_state SET status = 'working', updated = UTC_TIMESTAMP() WHERE view_id = '%s'"
                        .formatted(view));
    }

    private void stopNode(Node node) throws Exception {
        nodes.remove(node);
        node.stop();
    }

    private void assertStopLogsRemedy(Node node, String indexer) throws Exception {
        try (LogCapture log = new LogCapture("indexer.output")) {
            stopNode(node);
            assertThat(log.messages(Level.WARN)).anyMatch(line -> line.contains("indexer:reset " + indexer));
        }
    }

    private List<String> workingViews() throws Exception {
        return shop.database().query("SELECT view_id FROM m2_mview_state WHERE status = 'working'");
    }

    @Test
    void doctorWarnsAboutMysqlOnAUnixSocketButNotOverTcp() throws Exception {
        assertThat(doctor()).contains("Unix socket", "can overlap").doesNotContain("has the privileges to kill");

        shop.useTcp();

        assertThat(doctor()).contains("has the privileges to kill").doesNotContain("can overlap");
    }

    private String doctor() throws Exception {
        try (CoordinatorProcess doctor = command("", "doctor")) {
            var unused = doctor.exitCode();
            return doctor.out();
        }
    }

    @Test
    void stuckIndexersAndIndexersWithoutAJobAreProblems() throws Exception {
        shop.database().execute("UPDATE m2_indexer_state SET updated = '2020-01-01'");
        shop.setStatus("customer_grid", "working");
        shop.setStatus("catalogrule_rule", "invalid");
        Node node = start("web1");
        node.request(CRON, "minute");
        eventually(
                "the setup is reported",
                () -> node.http("GET", "/api/status").body().contains("magento-setup"));
        assertThat(node.http("GET", "/api/status").body())
                .contains(
                        "view-stuck",
                        "indexer:reset customer_grid",
                        "index-invalid",
                        "these indexes: catalogrule_rule");
    }

    @Test
    void missingShopDatabaseIsReportedByResumeAndDoctor() throws Exception {
        Files.writeString(
                shop.root().resolve("app/etc/env.php"),
                "<?php return ['db' => ['connection' => ['default' => ['host' => '']]]];");
        try (CoordinatorProcess resume = command("", "resume " + PRICE)) {
            assertThat(resume.exitCode()).isZero();
            assertThat(resume.err()).contains(Installation.NO_DATABASE);
        }
        try (CoordinatorProcess doctor = command("mysql: { uri: '' }", "doctor")) {
            assertThat(doctor.exitCode()).isNotZero();
            assertThat(doctor.out()).contains("cannot rebuild invalid indexes", "cannot read the edition");
            assertThat(doctor.err()).doesNotContain(Installation.NO_DATABASE);
        }
    }

    @Test
    void deploymentRecipeWaitsForIndexCron() throws Exception {
        assertThat(Files.readString(Path.of("docs/reference/magento.md"))).contains("exec --all --wait=");
        shop.set("fault-" + PRICE, "hold");
        shop.change(PRICE, 7);
        start("web1");
        awaitTrace("index catalog_product_price 7");
        try (CoordinatorProcess early = command("", "exec --all --wait=1s -- true")) {
            assertThat(early.exitCode()).as(early.err()).isEqualTo(124);
        }
        try (CoordinatorProcess deploy = command("", "exec --all --wait=2m -- grep -q purge var/trace")) {

            shop.set("release", "now");
            assertThat(deploy.exitCode()).as(deploy.err()).isZero();
        }
    }

    @Test
    void backlogShowsItsProgressAndYieldsToADeployment() throws Exception {
        shop.set("walker", "standard");
        shop.set("fault-" + PRICE, "hold");
        shop.database().execute("INSERT INTO m2_%s_cl (entity_id) SELECT seq FROM seq_1001_to_4000".formatted(PRICE));
        Node node = start("web1");
        awaitTrace("hold " + PRICE);

        Path done = shop.root().resolve("var/deployed");
        Files.writeString(shop.root().resolve("deploy"), "until [ -e var/deployed ]; do sleep 0.1; done");
        try (CoordinatorProcess deploy = command("", "exec --all --wait=2m -- sh deploy")) {
            eventually(
                    "the deployment waits",
                    () -> node.http("GET", "/api/status").body().contains("\"deploymentWaitingOn\":\""));
            shop.set("release", "now");

            assertThat(node.events().first("released", CRON).getString("outcome"))
                    .isEqualTo("interrupted");
            assertThat(node.events().first("released", CRON).getString("outputTail"))
                    .contains("slice 1")
                    .doesNotContain("[indexer-coordinator");
            assertThat(shop.trace()).contains("purge cat_p_4000").doesNotContain("index %s 2500".formatted(PRICE));
            eventually(
                    "status shows the rest",
                    () -> node.http("GET", "/api/status").body().contains("\"backlog\":2500"));
            Files.createFile(done);
            assertThat(deploy.exitCode()).as(deploy.err()).isZero();
        }

        awaitTrace("purge cat_p_2500");
        assertThat(shop.trace().stream().filter(line -> line.startsWith("index ")))
                .doesNotHaveDuplicates();
    }

    @Test
    void wrapperThatHidesTheOutputAndExitCodeChangesNoResult() throws Exception {
        useWrapper("2>&1 | cat >>var/log");
        shop.set("walker", "standard");
        shop.database().execute("INSERT INTO m2_%s_cl (entity_id) SELECT seq FROM seq_1001_to_2500".formatted(PRICE));
        Node node = start("web1");

        JsonObject released = node.events().first("released", CRON);

        assertThat(released.getString("outcome")).isEqualTo("succeeded");
        assertThat(shop.root().resolve("var/log")).content().contains("slice 3");

        // The node also starts PHP for the extensions' jobs, which would use up a fault that applies only once.
        shop.set("fault-start", "always-exit");
        assertThat(runCron(node, "minute").getString("outcome")).isEqualTo("failed");
        awaitProblem(node, "failing", CRON + " failed");
    }

    @ParameterizedTest
    @CsvSource({
        "'', succeeded,",
        "throw, failed, job-failed",
        "exit, failed, PHP did not report the end of its work; check the job's command and output",
        "kill, failed, PHP did not report the end of its work; check the job's command and output"
    })
    void wrapperHidesNoFailureOfAnExtensionJob(String fault, String outcome, String detail) throws Exception {
        useWrapper("2>&1 | cat >>var/log");
        shop.set("schedule-first", "* * * * *");
        shop.set("fault-first", fault);
        Node node = start("web1");

        node.request(EXTENSIONS, "minute");

        JsonObject released = node.events().first("released", EXTENSIONS);
        assertThat(released.getString("outcome")).isEqualTo(outcome);
        assertThat(released.getString("detail")).isEqualTo(detail);
        assertThat(shop.trace()).contains("cron/index/first");
    }

    @Test
    void productRejectedByTheSearchEngineIsNamedInAProblem() throws Exception {
        shop.addStorefront();
        shop.set("search", "400 mapper_parsing_exception");
        shop.set("document-1", "missing");
        shop.change("catalogsearch_fulltext", 1);
        Node node = start("web1");
        node.request(CRON, "minute");
        eventually(
                "the product is reported",
                () -> node.http("GET", "/api/status").body().contains("search-rejected"));
        assertThat(node.http("GET", "/api/status").body()).contains("rejected them: sku-1 (mapper_parsing_exception");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2>&1 | cat >>var/log"})
    void viewThatExhaustsMemoryIsNamedAndOtherViewsStartTheirDependents(String redirection) throws Exception {
        useWrapper(redirection);
        watch = "0s";
        shop.set("fault-" + PRICE, "always-memory");
        shop.change(PRICE, 1);
        shop.change("grid_view", 7);
        Node node = start("web1", WARMER.formatted("customer_grid") + "\n" + PRICE_FOLLOWER);

        JsonObject released = runCron(node, "first");

        assertThat(released.getString("detail")).isEqualTo("php-died in " + PRICE);
        assertThat(released.getJsonArray("indexes")).containsExactly(PRICE, "customer_grid");
        awaitTrace("warm");
        awaitProblem(node, "failing", "PHP died while updating " + PRICE + ": Allowed memory size");

        shop.set("fault-" + PRICE, "");
        assertThat(runCron(node, "second").getString("outcome")).isEqualTo("succeeded");
        awaitTrace("export");
        assertThat(shop.trace()).containsOnlyOnce("export").containsSubsequence("purge cat_p_1", "export");
    }

    /** When the database is on a Unix socket, a kill of PHP ends the run, and the run's lock must expire. */
    @Test
    void viewThatKillsPhpInConsecutiveRunsIsReportedAndOtherViewsProceed() throws Exception {
        watch = "0s";
        cronSettings = ", ttl: 15s, heartbeat: 2s, killGrace: 1s";
        shop.set("fault-" + PRICE, "always-kill");
        shop.change(PRICE, 1);
        shop.change("grid_view", 7);
        Node node = start("web1", WARMER.formatted("customer_grid"));

        assertThat(runCron(node, "first").getInteger("exitCode")).isEqualTo(137);
        assertThat(runCron(node, "second").getInteger("exitCode")).isEqualTo(137);
        assertThat(runCron(node, "third").getInteger("exitCode")).isEqualTo(1);

        awaitTrace("warm");
        awaitProblem(node, "failing", "PHP died while updating " + PRICE + ": killed by signal 9");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void dependentJobsWaitForHeldPurgesAndALongSearchOutageIsAProblem(boolean rebuilds) throws Exception {
        watch = "0s";
        shop.addStorefront();
        shop.set("search", "down");
        shop.set("time", Long.toString(Instant.now().getEpochSecond() - 360));
        if (rebuilds) {
            shop.setStatus("customer_grid", "invalid");
        } else {
            shop.change("grid_view", 7);
        }
        String cronFollower = PRICE_FOLLOWER.replace("index:" + PRICE, CRON);
        Node node = start("web1", WARMER.formatted("customer_grid") + "\n" + cronFollower);
        if (rebuilds) {
            assertThat(node.events().first("released", "customer_grid").getString("outcome"))
                    .isEqualTo("succeeded");
        }

        assertThat(runCron(node, "first").getString("outcome")).isEqualTo("succeeded");
        awaitProblem(node, "view-stuck", "search engine is unavailable");
        assertThat(shop.trace()).doesNotContain("PURGE", "warm", "export");

        shop.set("search", "");
        node.request(CRON, "second");
        awaitTrace("warm");
        awaitTrace("export");
        assertThat(shop.trace()).containsSubsequence("PURGE", "warm").containsOnlyOnce("export");
    }

    @Test
    void magentoCronThatStillRunsTheIndexGroupIsAProblem() throws Exception {
        Node node = start("web1", "  catalogrule_rule: {}");
        shop.database().execute("""
                INSERT INTO m2_cron_schedule (job_code, status, executed_at)
                VALUES ('indexer_update_all_views', 'success', NOW() + INTERVAL 1 SECOND)""");
        node.request(CRON, "minute");

        awaitProblem(node, "magento-setup", "cron runs the index group");
    }

    private static JsonObject runCron(Node node, String triggerId) throws Exception {
        int earlier = node.events().of("released", CRON).size();
        node.request(CRON, triggerId);
        eventually("the run ends", () -> node.events().of("released", CRON).size() > earlier);
        return node.events().of("released", CRON).get(earlier);
    }

    private static void awaitProblem(Node node, String kind, String text) throws Exception {
        eventually(
                kind + " names " + text,
                () -> new JsonObject(node.httpWithToken("GET", "/api/status"))
                        .getJsonArray("problems").stream()
                                .map(JsonObject.class::cast)
                                .anyMatch(problem -> problem.getString("kind").equals(kind)
                                        && problem.encode().contains(text)));
    }
}
