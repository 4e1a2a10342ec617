package io.github.indexercoordinator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.testing.Chromium;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.RedisProcess;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Six common incidents appear consistently in the command line, JSON, metrics and the dashboard. One fleet uses Redis
 * without the CLIENT command, and the other MySQL alone. The fleets go through the steps together to save time, because
 * three incidents take a minute to appear.
 */
@Tag("slow")
final class IncidentsIT {
    private static final String ERROR = "SQLSTATE[HY000] Connection refused";

    private interface Step {
        void apply(MonitoredFleet fleet) throws Exception;
    }

    @Test
    void everyInterfaceShowsEachIncidentAndItsEnd() throws Exception {
        try (Chromium browser = Chromium.start();
                RedisProcess redis = new RedisProcess("--rename-command", "CLIENT", "").start();
                MariadbProcess mysql = new MariadbProcess().start();
                MonitoredFleet onRedis = MonitoredFleet.onRedis(redis, browser.page());
                MonitoredFleet onMysql = MonitoredFleet.onMysql(mysql, browser.page())) {
            List<Step> steps = List.of(
                    IncidentsIT::startSlowIncidents,
                    IncidentsIT::jobAlwaysFails,
                    IncidentsIT::directoryIsMissingOnOneNode,
                    IncidentsIT::serverIsDead,
                    IncidentsIT::jobHangs,
                    IncidentsIT::crontabLineWasRemoved,
                    IncidentsIT::storeIsDown,
                    IncidentsIT::rollingRestart,
                    IncidentsIT::nodesStopCleanly);
            for (Step step : steps) {
                step.apply(onRedis);
                step.apply(onMysql);
            }
        }
    }

    private static void startSlowIncidents(MonitoredFleet fleet) throws Exception {
        fleet.start();
        fleet.run("web1", "stock");
        fleet.run("web2", "erp_sync");
        fleet.page.awaitText("#servers", "web3");
        assertThat(fleet.command("status", "--check")).isEqualTo(new MonitoredFleet.Result(0, "OK: no problems\n"));

        Files.createFile(fleet.file("stuck"));
        fleet.trigger("web2", "erp_sync");
        fleet.site.node("web3").process().destroyForcibly();
        fleet.site.end(fleet.site.node("web3"));
    }

    private static void jobAlwaysFails(MonitoredFleet fleet) throws Exception {
        Files.writeString(fleet.file("error.txt"), ERROR + "\n");
        fleet.run("web1", "invoices");
        fleet.run("web2", "invoices");
        Problem problem = fleet.awaitProblem("failing", "invoices", "failed 2 times in a row, last on web2");

        assertThat(fleet.get("/api/status")).doesNotContain("SQLSTATE");
        assertThat(fleet.command("status").text()).containsIgnoringWhitespaces(ERROR);
        fleet.page.awaitText("#attention-list [data-subject=invoices]", ERROR);
        boolean outputIsRemote = fleet.store.equals("mysql");
        assertThat(problem.remedy().contains("The output is on web2")).isEqualTo(outputIsRemote);
        fleet.page.click("[data-indexer=invoices] .name");
        fleet.page.awaitText("#details section", outputIsRemote ? "it is on web2, which cannot be reached" : ERROR);
        fleet.page.click("#details .dialog-head button");

        Files.createFile(fleet.file("fixed"));
        fleet.run("web2", "invoices");
        fleet.awaitResolved("failing", "invoices");
        assertThat(fleet.get("/metrics")).contains("indexer_last_success_timestamp_seconds{indexer=\"invoices\"}");
    }

    private static void directoryIsMissingOnOneNode(MonitoredFleet fleet) throws Exception {
        fleet.run("web2", "sitemap");
        fleet.run("web1", "sitemap");
        Problem problem = fleet.awaitProblem("failing", "sitemap", "fails on web2: ");
        assertThat(problem.summary()).contains(fleet.file("web2").toString());

        Files.createDirectory(fleet.file("web2"));
        fleet.awaitResolved("failing", "sitemap");
    }

    private static void serverIsDead(MonitoredFleet fleet) throws Exception {
        fleet.awaitProblem("node-gone", "web3", "web3 is gone");
        assertThat(fleet.command("forget", "web2").exitCode()).isEqualTo(64);
        assertThat(fleet.command("forget", "web9").text()).contains("nodes that are gone: web3");

        assertThat(fleet.command("forget", "web3").exitCode()).isZero();
        fleet.awaitResolved("node-gone", "web3");
    }

    private static void jobHangs(MonitoredFleet fleet) throws Exception {
        fleet.awaitProblem("hung", "erp_sync", "has been running on web2");

        assertThat(fleet.command("cancel", "erp_sync").text()).contains("stopping the run on web2");
        fleet.awaitResolved("hung", "erp_sync");
    }

    private static void crontabLineWasRemoved(MonitoredFleet fleet) throws Exception {
        fleet.awaitProblem("overdue", "stock", "a run is expected every 25 s");

        fleet.run("web2", "stock");
        fleet.awaitResolved("overdue", "stock");
        assertThat(fleet.command("pause", "stock").exitCode()).isZero();
    }

    private static void storeIsDown(MonitoredFleet fleet) throws Exception {
        fleet.awaitNotifications("resolved");
        fleet.setStoreDown(true);
        fleet.awaitProblem("store-down", fleet.store, "which starts no job");
        assertThat(fleet.problems()).hasSize(1);
        assertThat(fleet.get("/metrics")).contains("indexer_nodes_gone NaN");

        fleet.setStoreDown(false);
        fleet.awaitResolved("store-down", fleet.store);
        assertThat(fleet.problems()).isEmpty();
        // The browser logs the 401 challenge that precedes each authenticated request.
        assertThat(fleet.page.problems()).allMatch(message -> message.contains("status of 401"));
    }

    private static void rollingRestart(MonitoredFleet fleet) throws Exception {
        fleet.awaitNotifications("resolved");
        fleet.restart("web2");
        assertThat(fleet.problems()).isEmpty();
        fleet.restart("web1");
        assertThat(fleet.problems()).isEmpty();
    }

    private static void nodesStopCleanly(MonitoredFleet fleet) throws Exception {
        fleet.site.stopNodes();
        fleet.assertNoOtherNotifications();
        MonitoredFleet.Result check = fleet.command("status", "--check");
        assertThat(check.exitCode()).isEqualTo(2);
        assertThat(check.text()).contains("[no-nodes]").doesNotContain("[node-gone]");
    }
}
