package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A run on web1 that takes one second. */
public record SampleRun(String job, int number, Instant start, String outcome, String source) {
    public static final EventJson JSON = new EventJson("web1");

    public static SampleRun succeeded(String job, int number, Instant start) {
        return new SampleRun(job, number, start, "succeeded", "http");
    }

    public static SampleRun failed(String job, int number, Instant start) {
        return new SampleRun(job, number, start, "failed", "http");
    }

    public String id() {
        return "%016x".formatted(number);
    }

    private CoordinatorEvent.Run identity() {
        return new CoordinatorEvent.Run(
                id(),
                "web1:1:" + id(),
                number,
                Optional.of("t" + number),
                source,
                List.of(job),
                List.of("redis"),
                Optional.empty(),
                Optional.empty());
    }

    public LockWon won() {
        return new LockWon(job, start, identity(), "trigger", Duration.ofMinutes(1), Optional.empty());
    }

    public Released released() {
        Duration took = Duration.ofSeconds(1);
        return new Released(
                job,
                start.plus(took),
                identity(),
                RunOutcome.of(outcome),
                Optional.empty(),
                List.of(),
                Optional.of(outcome.equals("failed") ? 1 : 0),
                took,
                took,
                Optional.empty());
    }

    public RunReference reference() {
        return new RunReference(job, id(), Optional.of("web1"), Optional.of(start), RunKind.JOB);
    }
}
