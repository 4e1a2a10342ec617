package io.github.indexercoordinator.monitor.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StatusTextTest {
    @Test
    void thirtyScheduledJobsTakeOneLineEachAndNameTheZone() {
        JsonArray jobs = new JsonArray();
        for (int i = 0; i < 30; i++) {
            jobs.add(JsonObject.of("indexer", "job" + i, "state", "idle", "nextScheduledAt", "2026-12-01T12:00:00Z"));
        }

        List<String> lines = text(JsonObject.of("at", "2026-11-20T12:00:00Z", "indexers", jobs));

        assertThat(lines).hasSize(33).startsWith("No problems.", "");
        assertThat(lines.get(2)).contains("NEXT (" + ZoneId.systemDefault().getId() + ")");
        assertThat(lines.get(32)).matches("job29 +idle +2026-12-0\\d \\d\\d:\\d\\d:00 +unknown");
    }

    @Test
    void unexpectedValuesFromANodeAreTreatedAsUnknownAndEscaped() {
        JsonObject job = JsonObject.of(
                "indexer", "a\u001b[2J\tb", "state", "new", "lastRun", 7, "paused", "yes", "stores", List.of());

        List<String> lines =
                text(JsonObject.of("at", 1, "indexers", JsonArray.of(job, "junk"), "problems", JsonArray.of(3)));

        assertThat(lines).hasSize(4);
        assertThat(lines.get(3)).contains("new", "unknown").doesNotContain("\u001b", "\t");
    }

    @Test
    void statusExplainsWhyAStoppedRunKeepsItsLock() {
        JsonObject job =
                JsonObject.of("indexer", "tidy", "state", "running", "stopping", true, "maintenanceSession", 42);

        String text = String.join(" ", text(JsonObject.of("indexers", JsonArray.of(job))));

        assertThat(text.replaceAll(" +", " "))
                .contains("tidy stopping", "waiting for table maintenance in MySQL session 42");
    }

    @Test
    void endedRunWhoseLockIsLeftToExpireIsShownAsStopping() {
        JsonObject run = JsonObject.of("node", "web1", "outcome", "timed-out", "endedAt", "2026-01-01T00:00:00Z");
        JsonObject job = JsonObject.of("indexer", "tidy", "state", "running", "held", true, "lastRun", run)
                .mergeIn(JsonObject.of("stopping", true, "ageMs", 0, "intoRunMs", 45_000, "remainingMs", 18_000));

        String text = String.join(" ", text(JsonObject.of("indexers", JsonArray.of(job))));

        assertThat(text.replaceAll(" +", " ")).contains("tidy stopping", "its lock expires in 18 s");
    }

    @Test
    void goneNodeIsListedEvenIfNoProblemIsOpen() {
        List<String> lines = text(JsonObject.of(
                "at", "2026-11-20T12:00:00Z",
                "nodes", JsonArray.of(JsonObject.of("node", "web1")),
                "gone", JsonObject.of("web3", "2026-11-20T11:00:00Z")));

        assertThat(lines).last().asString().matches("web3 +- +gone since .+");
    }

    @Test
    void problemsAreSortedBySeverityWithSilencedProblemsLast() {
        JsonObject silenced = problem("critical", "muted")
                .put("silencedUntil", "2026-11-20T13:00:00Z")
                .put("silencedBy", "ann");
        JsonArray problems = JsonArray.of(silenced, problem("warning", "minor"), problem("critical", "major"));

        List<String> lines = text(JsonObject.of("at", "2026-11-20T12:00:00Z", "problems", problems));

        assertThat(lines)
                .filteredOn(line -> line.endsWith("[failing]"))
                .containsExactly(
                        "critical  major [failing]",
                        "warning   minor [failing]",
                        "critical  (silenced) muted [failing]");
    }

    @Test
    void missingDataIsNotReportedAsHealthy() {
        assertThat(text(JsonObject.of("missing", JsonArray.of("nodes"))))
                .startsWith("Problems may be missing: could not read the nodes.");
    }

    @Test
    void longNamesAndReasonsFitIn100ColumnsWithoutLosingText() {
        String name = "n".repeat(64);
        String node = "w".repeat(63);
        String reason = "a long reason ".repeat(20) + "x".repeat(250);
        JsonObject longJob = JsonObject.of(
                        "indexer", name, "state", "paused", "nextScheduledAt", "2026-12-01T12:00:00Z")
                .put("paused", JsonObject.of("by", "ann", "reason", reason));
        JsonObject waiting = JsonObject.of("indexer", "m".repeat(32), "state", "waiting")
                .put("waiting", new JsonObject())
                .put("blockedBy", name + " on " + node);
        JsonObject failure =
                problem("critical", name + " failed").put("output", reason).put("remedy", "logs " + name);

        List<String> lines = text(JsonObject.of("at", "2026-11-20T12:00:00Z", "partial", reason)
                .put("indexers", JsonArray.of(longJob, waiting))
                .put("problems", JsonArray.of(failure))
                .put("nodes", JsonArray.of(JsonObject.of("node", node, "version", "1"))));

        assertThat(lines)
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(100))
                .contains(name, node);
        assertThat(lines).filteredOn(line -> line.contains(name)).hasSize(4);
        assertThat(String.join("", lines))
                .containsIgnoringWhitespaces("failed: " + reason + " [failing]", "paused by ann for ?: " + reason);
    }

    private static JsonObject problem(String severity, String summary) {
        return JsonObject.of("kind", "failing", "severity", severity, "subject", summary, "summary", summary);
    }

    private static List<String> text(JsonObject report) {
        return new StatusText(new StatusReport(report), Map.of(), /* coloured= */ false).lines();
    }

    @Test
    void waitingDeploymentIsShownOnOneLine() {
        assertThat(text(JsonObject.of("deploymentWaitingOn", "web1")))
                .contains("A deployment on web1 is waiting for running jobs. New runs are held back.");
    }

    @Test
    void runThatEndedDuringAnOutageIsNotShownAsRunning() {
        JsonObject run = JsonObject.of("node", "web1", "outcome", "lock-lost", "endedAt", "2026-11-20T11:59:55Z");
        JsonObject job = JsonObject.of("indexer", "feed", "state", "running", "lastRun", run);

        assertThat(text(JsonObject.of("at", "2026-11-20T12:00:00Z", "indexers", JsonArray.of(job))))
                .anyMatch(line -> line.matches("feed +unknown +lock-lost on web1 .*"));
    }

    @Test
    void descriptionIsShownForOneJobAndEscaped() {
        JsonObject job = JsonObject.of("indexer", "feed", "description", "Nightly \u001b[2J@|red copy|@");

        assertThat(text(JsonObject.of("indexers", JsonArray.of(job))))
                .last()
                .asString()
                .startsWith("feed: Nightly")
                .endsWith("@|red copy|@")
                .doesNotContain("\u001b");
        assertThat(text(JsonObject.of("indexers", JsonArray.of(job, job)))).noneMatch(line -> line.contains("Nightly"));
    }

    @Test
    void disabledJobShowsItsPendingOrCurrentRun() {
        JsonArray jobs = JsonArray.of(
                JsonObject.of("indexer", "a", "enabled", false, "state", "waiting"),
                JsonObject.of("indexer", "b", "enabled", false, "state", "running", "held", true));

        assertThat(text(JsonObject.of("indexers", jobs)))
                .anyMatch(line -> line.matches("a +disabled .*the pending run starts when the job is enabled"))
                .anyMatch(line -> line.matches("b +running .*; disabled"));
    }
}
