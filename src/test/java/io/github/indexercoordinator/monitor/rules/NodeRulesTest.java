package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.ReloadProblems;
import io.github.indexercoordinator.monitor.fleet.members.NodeReport;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus;
import io.github.indexercoordinator.node.doctor.Finding;
import io.github.indexercoordinator.node.doctor.NodeChecks;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            indexers: { price: {}, feed: { group: g } }      | indexers.feed          | WARNING
            indexers: { price: { command: [run, hunter2] } } | indexers.price.command | WARNING
            indexers: { price: { group: catalog } }          | indexers.price.group   | CRITICAL
            indexers: { price: { ttl: 90s } }                | indexers.price.ttl     | CRITICAL
            """)
    void configMismatchNamesTheKeyAndIsCriticalOnlyForLockSettings(String yaml, String key, Problem.Severity severity)
            throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        fleet.node("web0", Duration.ZERO, Fleet.configuration("web0", yaml), new JsonObject());
        assertThat(fleet.problems()).isEqualTo("config-mismatch web0");
        Problem problem = fleet.report().problems().get(0);
        assertThat(problem.summary()).contains(key).doesNotContain("hunter2");
        assertThat(problem).returns(severity, Problem::severity).returns(false, Problem::quiet);
    }

    @ParameterizedTest
    @CsvSource({"0.2.0, If they are different applications", "2.0.0, Their versions differ"})
    void mismatchDuringAnUpgradeAdvisesFinishingIt(String version, String advice) throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        fleet.versions.put("web0", version);
        fleet.node("web0", Duration.ZERO, Fleet.configuration("web0", "indexers: { feed: {} }"), new JsonObject());

        assertThat(fleet.report().problems().get(0).remedy()).startsWith(advice).contains("config show");
    }

    @Test
    void mismatchWithJobsConfiguredInCodeDoesNotAdviseDeployingTheFile() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("", "command: []");
        var inCode = new SnapshotBuilder("", "command: [], ttl: 90s").configuration;
        fleet.node("web1", Duration.ZERO, inCode, JsonObject.of("handlers", JsonArray.of("price")));
        fleet.node("web2", Duration.ZERO, inCode, JsonObject.of("handlers", JsonArray.of("price")));

        assertThat(fleet.report().problems())
                .hasSize(2)
                .allSatisfy(problem ->
                        assertThat(problem.remedy()).contains("in its code").doesNotContain("Deploy"));
    }

    @ParameterizedTest
    @CsvSource({"0, 1, node-gone", "2, 1, too-few-nodes", "0, 2, no-nodes"})
    void embeddedNodesGetNoSystemdAdvice(int minNodes, int dead, String kind) throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("minNodes: " + minNodes, "command: []");
        JsonObject report = JsonObject.of("handlers", JsonArray.of("price"));
        for (int node = 1; node <= 2; node++) {
            fleet.node("web" + node, Duration.ofMinutes(node <= dead ? 5 : 0), fleet.configuration, report);
        }

        assertThat(fleet.problems()).contains(kind);
        assertThat(fleet.report().problems())
                .allSatisfy(problem -> assertThat(problem.remedy())
                        .contains("Java application")
                        .doesNotContain("systemctl"));
    }

    @Test
    void onlyLiveNodesWithoutAnyStoreProblemHaveAllStores() throws Exception {
        SnapshotBuilder stores = new SnapshotBuilder("");
        Problem unconfirmed = Problem.warning(ProblemKind.STORE_DOWN, "mysql", "mysql is unreachable", "")
                .withQuiet(true);
        stores.node(
                "web2",
                Duration.ZERO,
                stores.configuration,
                JsonObject.of("problems", JsonArray.of(unconfirmed.toJson())));
        stores.node("gone", Duration.ofMinutes(5), stores.configuration, new JsonObject());
        assertThat(stores.build().nodesWithAllStores()).containsExactly("web1");
    }

    @Test
    void rollingReloadIsQuietAndResolvesNothingAboutNewJobs() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        JsonObject justReloaded = JsonObject.of("configuredAt", SnapshotBuilder.NOW.toString());
        fleet.node(
                "web2", Duration.ZERO, Fleet.configuration("web2", "indexers: { price: {}, feed: {} }"), justReloaded);
        assertThat(fleet.report().problems()).singleElement().returns(true, Problem::quiet);
        assertThat(fleet.report().isResolved(new Problem.Key("failing", "feed")))
                .isFalse();
    }

    @Test
    void editedConfigurationFileGetsAdviceToReload() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("timeout: 1h");
        for (String node : List.of("web1", "web2")) {
            fleet.node(node, Duration.ZERO, Fleet.configuration(node, "indexers: { price: {} }"), new JsonObject());
        }
        assertThat(fleet.report().problems()).hasSize(2).allSatisfy(problem -> {
            assertThat(problem.summary()).contains("configuration file here", "indexers.price.timeout");
            assertThat(problem.remedy()).contains("systemctl reload");
        });
        assertThat(NodeChecks.of(fleet.build(), "0.2.0"))
                .extracting(Finding::grade)
                .doesNotContain(Finding.Grade.PROBLEM);
    }

    @Test
    void editThatTheNodeAndTheCommandBothFindIsListedOnce() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("timeout: 1h");
        Problem edit = ReloadProblems.notLoaded("web1", false, Instant.EPOCH, Instant.EPOCH);
        Configuration loaded = Fleet.configuration("web1", "indexers: { price: {} }");
        fleet.node("web1", Duration.ZERO, loaded, JsonObject.of("problems", JsonArray.of(edit.toJson())));
        assertThat(fleet.report().problems())
                .filteredOn(problem -> problem.subject().equals("web1"))
                .singleElement()
                .returns(edit.key(), Problem::key);
    }

    @Test
    void failedReloadReplacesAnEditInsteadOfRecoveringIt() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        Problem edit = ReloadProblems.notLoaded("web2", false, Instant.EPOCH, Instant.EPOCH);
        assertThat(fleet.report().resolutions().apply(edit)).isEqualTo(Resolution.RECOVERED);
        Problem failed = Problem.warning(ProblemKind.RELOAD_FAILED, "web2", "web2 could not reload", "Correct it");
        fleet.node(
                "web2", Duration.ZERO, fleet.configuration, JsonObject.of("problems", JsonArray.of(failed.toJson())));
        assertThat(fleet.report().resolutions().apply(edit)).isEqualTo(Resolution.REPLACED);
    }

    @Test
    void localProblemOfADeadNodeIsUnknown() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        Problem local = Problem.warning(ProblemKind.RELOAD_FAILED, "web2", "web2 could not reload", "Correct the file");
        JsonObject report = JsonObject.of("problems", JsonArray.of(local.toJson(), "malformed"));
        fleet.node("web2", Duration.ZERO, fleet.configuration, report);
        assertThat(fleet.report().problems()).containsExactly(local);

        fleet.node("web2", Duration.ofMinutes(1), fleet.configuration, report);
        assertThat(fleet.problems()).isEqualTo("node-gone web2");
        assertThat(fleet.report().isUnknown(local.key())).isTrue();
        assertThat(NodeChecks.of(fleet.build(), "0.2.0"))
                .extracting(Finding::grade)
                .contains(Finding.Grade.NODE_DOWN);
    }

    @Test
    void problemsThatDoNotFitIntoAHeartbeatAreUnknown() {
        JsonObject problem = Problem.warning(ProblemKind.VIEW_STUCK, "price", "x".repeat(500), "")
                .toJson();
        JsonObject many = JsonObject.of("problems", new JsonArray(Collections.nCopies(100, problem)));
        JsonObject published = NodeReport.fromJson(new JsonFields(many)).toJson();
        assertThat(published.toBuffer().length()).isLessThan(Limits.RECORD_BYTES);
        assertThat(NodeReport.fromJson(new JsonFields(published)).unknownKinds())
                .containsExactly("view-stuck");
    }

    @Test
    void storeOutageIsQuietUntilALaterProbeConfirmsIt() {
        Instant now = SnapshotBuilder.NOW;
        assertThat(Stream.of(Optional.<Instant>empty(), Optional.of(now), Optional.of(now.minusSeconds(3)))
                        .map(since -> new StoreStatus("mysql", false, since, Optional.of("connecting")))
                        .map(store -> StoreDownRule.seenFrom("web1", List.of(store), List.of(), now)
                                .get(0)
                                .quiet()))
                .containsExactly(true, true, false);
    }

    @Test
    void doctorWarnsIfOnlyOtherNodesAreRunning() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        fleet.node("web1", Duration.ofDays(2), fleet.configuration, new JsonObject());
        assertThat(NodeChecks.of(fleet.build(), "0.2.0"))
                .filteredOn(finding -> finding.grade() == Finding.Grade.WARNING)
                .extracting(Finding::what)
                .containsExactly("this server's node, web1, is not running");
    }

    @Test
    void doctorNamesTheTriggerFallbackSettingsIfNoLocalNodeRuns() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        fleet.node("web1", Duration.ofDays(2), fleet.configuration, new JsonObject());
        assertThat(NodeChecks.of(fleet.build(), "0.2.0"))
                .noneMatch(finding -> finding.advice().contains("COORDINATOR_NODE"));

        fleet.otherStores.add(new StoreStatus("mysql", false, Optional.empty(), Optional.empty()));

        assertThat(NodeChecks.of(fleet.build(), "0.2.0"))
                .filteredOn(finding -> finding.grade() != Finding.Grade.OK)
                .singleElement()
                .returns(Finding.Grade.WARNING, Finding::grade)
                .satisfies(finding ->
                        assertThat(finding.advice()).contains("COORDINATOR_NODE", "http.host", "http.token"));
    }

    @Test
    void doctorWarnsIfNodesAreTwoMinorVersionsBehind() throws Exception {
        FleetSnapshot fleet = new SnapshotBuilder("").build();
        assertThat(NodeChecks.of(fleet, "0.3.1")).extracting(Finding::grade).containsOnly(Finding.Grade.OK);
        assertThat(NodeChecks.of(fleet, "0.4.0")).extracting(Finding::grade).containsOnly(Finding.Grade.WARNING);
    }

    @Test
    void doctorDoesNotBlamePermissionsWhileAStoreIsDown() throws Exception {
        SnapshotBuilder builder = new SnapshotBuilder("");
        builder.storeError = Optional.of("rejects writes");
        FleetSnapshot read = builder.build();
        FleetSnapshot withoutNodes = new FleetSnapshot(
                read.at(),
                read.configuration(),
                read.database(),
                read.stores(),
                new SnapshotBuilder("").build().jobs(),
                read.sharedLocks(),
                Optional.empty(),
                read.observer(),
                read.skipped(),
                read.silences(),
                read.removed());
        assertThat(NodeChecks.of(withoutNodes, "0.2.0"))
                .extracting(Finding::advice)
                .contains("restore this host's access to the lock stores first");
    }
}
