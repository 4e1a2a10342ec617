package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.snapshot.SignOfLife;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One job in a {@link StatusReport}. */
record JobReport(JsonFields fields) {
    String name() {
        return fields.text("indexer");
    }

    /** Whether a store responded when the job was last read. */
    boolean isCurrent() {
        return fields.millis("ageMs").isPresent();
    }

    /** Whether the job is disabled. */
    boolean isDisabled() {
        return Boolean.FALSE.equals(fields.json().getValue("enabled"));
    }

    boolean isHeld() {
        return fields.flag("held");
    }

    /** Whether the holder is the run that {@link #lastRun} describes. */
    boolean isHeldByLastRun() {
        return fields.millis("intoRunMs").isPresent();
    }

    boolean hasEnded() {
        return lastRun().flatMap(run -> run.instant("endedAt")).isPresent();
    }

    /** Whether the last run has ended without releasing its lock. */
    boolean isLeftToExpire() {
        return isCurrent() && isHeldByLastRun() && hasEnded();
    }

    /** The MySQL session whose table maintenance keeps a stopped run's lock held. */
    Optional<Long> maintenanceSession() {
        return Optional.of(fields.number("maintenanceSession")).filter(id -> id > 0);
    }

    Optional<JsonFields> lastRun() {
        return fields.object("lastRun");
    }

    /** A text field of the last run; empty if it is unknown. */
    String ofLastRun(String field) {
        return lastRun().map(run -> run.text(field)).orElse("");
    }

    RunKind lastRunKind() {
        // Trust lastRunKind first, because the source of a trigger from an older release can look like that of an exec.
        return fields.text("lastRunKind").equals(RunKind.JOB.label())
                ? RunKind.JOB
                : RunKind.of(lastRun().map(run -> RunKind.sourceIn(run.json())).orElse(""));
    }

    boolean isFailing() {
        return lastRun().filter(run -> run.number("failures") > 0).isPresent();
    }

    Optional<SignOfLife> signOfLife() {
        return fields.millis("renewedMsAgo").map(ago -> new SignOfLife(ago, fields.flag("alive")));
    }

    Optional<ViewBacklog> backlog() {
        if (fields.json().getValue("backlog") == null) {
            return Optional.empty();
        }
        List<String> labels = fields.list("backlogFaults", String.class);
        List<ViewBacklog.Fault> faults = Stream.of(ViewBacklog.Fault.values())
                .filter(fault -> labels.contains(fault.label()))
                .toList();
        Optional<ViewBacklog.ForeignLock> lock = Stream.of(ViewBacklog.ForeignLock.values())
                .filter(held -> held.label().equals(fields.text("magentoLock")))
                .findFirst();
        return Optional.of(new ViewBacklog(
                fields.number("backlog"),
                fields.flag("backlogCapped"),
                faults,
                fields.millis("backlogEstimateMs"),
                lock));
    }
}
