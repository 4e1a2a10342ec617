package io.github.indexercoordinator.monitor.history;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockLost;
import io.github.indexercoordinator.event.CoordinatorEvent.LockRevoked;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Combines events into runs. A run's start or end event may be missing, because histories are trimmed and nodes die.
 */
public final class RunHistory {
    private final Map<String, PublishedEvent> starts = new LinkedHashMap<>();
    private final Map<String, PublishedEvent> ends = new LinkedHashMap<>();
    private final Map<String, String> lossCauses = new HashMap<>();
    private final Map<String, String> repeaters = new HashMap<>();

    /**
     * One run.
     *
     * @param start its {@code lock-won} event, if it is known
     * @param latest its {@code released} event if there is one, otherwise its {@code lock-won}
     * @param lossCause why it lost its lock
     * @param repeatedBy the node that restarted it after a takeover or handoff
     */
    public record RecordedRun(
            CoordinatorEvent.Run identity,
            RunKind kind,
            Instant startedAt,
            Optional<PublishedEvent> start,
            PublishedEvent latest,
            Optional<String> lossCause,
            Optional<String> repeatedBy) {
        public String id() {
            return identity.runId();
        }

        public String job() {
            return latest.event().indexer().orElse("");
        }

        public String node() {
            return latest.node();
        }

        /** The reference with which to request the run's output. */
        public RunReference reference() {
            return new RunReference(job(), id(), Optional.of(node()), Optional.of(startedAt), kind);
        }

        public Optional<Released> end() {
            return latest.as(Released.class);
        }

        /** The operator of the {@link #cancellation}, if that is known. */
        public Optional<String> cancelledBy() {
            return lossCause
                    .filter(cause -> cancellation().isPresent() && cause.startsWith(Released.REVOKED_BY))
                    .map(cause -> cause.substring(Released.REVOKED_BY.length()));
        }

        /**
         * A phrase such as {@code cancelled by alice@web1}, if an operator revoked the run's lock before it completed.
         */
        public Optional<String> cancellation() {
            String revoked = RunOutcome.REVOKED.label();
            return lossCause
                    .filter(cause -> cause.startsWith(revoked))
                    .filter(cause ->
                            end().filter(end -> end.outcome().completed()).isEmpty())
                    .map(cause -> RunOutcome.REVOKED.text() + cause.substring(revoked.length()));
        }
    }

    private RunHistory() {}

    /** The runs, newest first. If an event occurs twice, its first occurrence counts. */
    public static List<RecordedRun> of(List<PublishedEvent> events) {
        RunHistory history = new RunHistory();
        events.forEach(history::add);
        return Stream.concat(history.starts.keySet().stream(), history.ends.keySet().stream())
                .distinct()
                .map(history::run)
                .sorted(Comparator.comparing(RecordedRun::startedAt).reversed())
                .toList();
    }

    private void add(PublishedEvent published) {
        CoordinatorEvent event = published.event();
        if (event instanceof LockWon won) {
            starts.putIfAbsent(won.run().runId(), published);
            won.previous().ifPresent(previous -> repeaters.put(previous.runId(), published.node()));
        } else if (event instanceof Released released) {
            ends.putIfAbsent(released.run().runId(), published);
            released.cancelledBy().ifPresent(by -> lossCauses.put(released.run().runId(), Released.REVOKED_BY + by));
        } else if (event instanceof LockLost lost) {
            lossCauses.putIfAbsent(lost.run().runId(), lost.cause());
        } else if (event instanceof LockRevoked revoked) {
            String owner = revoked.holderOwner();
            lossCauses.put(owner.substring(owner.lastIndexOf(':') + 1), Released.REVOKED_BY + revoked.by());
        }
    }

    private RecordedRun run(String id) {
        Optional<String> lossCause = Optional.ofNullable(lossCauses.get(id));
        Optional<String> repeatedBy = Optional.ofNullable(repeaters.get(id));
        PublishedEvent start = starts.get(id);
        if (start != null && start.event() instanceof LockWon won) {
            return new RecordedRun(
                    won.run(),
                    won.kind(),
                    won.at(),
                    Optional.of(start),
                    ends.getOrDefault(id, start),
                    lossCause,
                    repeatedBy);
        }
        PublishedEvent last = requireNonNull(ends.get(id));
        Released end = last.as(Released.class).orElseThrow();
        return new RecordedRun(
                end.run(), end.run().kind(), end.at().minus(end.held()), Optional.empty(), last, lossCause, repeatedBy);
    }
}
