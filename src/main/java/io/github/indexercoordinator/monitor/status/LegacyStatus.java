package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.monitor.fleet.snapshot.SharedLocks;
import io.github.indexercoordinator.monitor.rules.HealthRules;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds the status report for a version 0.1 node without lock stores, because that version has no status route. Only
 * each job's last run is known, so repeated failures count as one.
 *
 * @param answer the node's response to {@code GET /api/locks}
 */
record LegacyStatus(Configuration configuration, JsonFields answer) {
    JsonObject toJson() {
        List<JobStatus> jobs = answer.objects("locks").stream()
                .flatMap(lock -> Optional.ofNullable(configuration.indexers().get(lock.text("indexer")))
                        .map(job -> JobStatus.of(job, status(lock)))
                        .stream())
                .toList();
        FleetSnapshot fleet = new FleetSnapshot(
                Instant.ofEpochMilli(millis(answer, "at")),
                configuration,
                "",
                List.of(),
                jobs,
                SharedLocks.UNKNOWN,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Map.of(),
                List.of());
        return new StatusJson(fleet, StatusJson.Extras.UNKNOWN, job -> Optional.empty(), Map.of())
                .write(HealthRules.evaluate(fleet).problems())
                .toJson()
                .put("node", answer.text("node"));
    }

    private LockStatus status(JsonFields lock) {
        String job = lock.text("indexer");
        String node = answer.text("node");
        long clock = millis(answer, "at") * 1000;
        LastRun last = lock.object("lastRun").map(run -> lastRun(run, lock)).orElse(LastRun.NONE);
        Pause pause = lock.object("paused")
                .map(paused -> new Pause(
                        1,
                        clock + paused.number("remainingMs") * 1000,
                        paused.text("by"),
                        paused.text("reason"),
                        millis(paused, "since")))
                .orElse(Pause.NONE);
        Optional<Ledger.Request> waiting = lock.object("waiting")
                .map(next -> new Ledger.Request(next.text("triggerId"), next.text("source"), millis(next, "since")));
        Ledger ledger = new Ledger(
                last,
                waiting.isPresent() ? last.fence() + 1 : 0,
                0,
                waiting.orElse(Ledger.NONE.nextTrigger()),
                pause,
                Map.of(),
                Map.of());
        Optional<Holder> holder = Optional.of(new Holder(
                        job,
                        last.ownerToken(),
                        lock.millis("remainingMs"),
                        node,
                        Optional.of(last.info()),
                        lock.millis("intoRunMs")))
                .filter(held -> lock.flag("held"));
        return new LockStatus(job, ledger, clock, Map.of(node, holder), Map.of(), Map.of());
    }

    private static LastRun lastRun(JsonFields run, JsonFields lock) {
        RunInfo info = new RunInfo(
                run.text("node"),
                run.text("triggerId"),
                run.text("source"),
                RunInfo.Reason.TRIGGER,
                (int) run.number("attempt"),
                "",
                "",
                millis(run, "startedAt"),
                RunOutcome.NONE,
                "",
                0,
                RunInfo.Failures.NONE);
        // The response has no owner token for an ended run, so one is built with the process id 0.
        String token = lock.flag("held") ? lock.text("holderOwner") : info.node() + ":0:" + run.text("runId");
        LastRun started = new LastRun(run.number("fence"), token, 1, info);
        RunOutcome outcome = RunOutcome.decode(run.text("outcome"), run.text("detail"));
        return outcome.isRecorded() ? started.ended(outcome, run.text("detail"), millis(run, "endedAt")) : started;
    }

    private static long millis(JsonFields owner, String field) {
        return owner.instant(field).map(Instant::toEpochMilli).orElse(0L);
    }
}
