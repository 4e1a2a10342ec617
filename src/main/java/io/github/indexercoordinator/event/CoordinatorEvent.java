package io.github.indexercoordinator.event;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Something that a node reports, such as {@link LockWon}, {@link Skipped} or {@link Released}. Events are immutable. An
 * {@link EventPublisher} delivers them, {@link EventJson} writes their public JSON, and {@link EventReader} reads it.
 * Events call a job an {@code indexer}.
 */
public sealed interface CoordinatorEvent {
    /** The value of the JSON field {@code event}, such as {@code lock-won}. */
    String name();

    /** The job's name; empty if the event concerns no job. */
    default Optional<String> indexer() {
        return Optional.empty();
    }

    /** When the event occurred, by the publishing node's wall clock. Clocks differ, so lock decisions never use it. */
    Instant at();

    /** An event that always concerns one job. */
    sealed interface OfIndexer extends CoordinatorEvent {
        String indexerId();

        @Override
        default Optional<String> indexer() {
            return Optional.of(indexerId());
        }
    }

    /**
     * Identifies a run in each of its events.
     *
     * @param ownerToken the value of the run's locks; never log it, because it is enough to release them
     * @param fencingToken grows with every run of the job
     * @param source the trigger's source, or the kind of {@code exec}; see {@link RunKind}
     * @param locks the names of the run's locks, including those of groups
     * @param stores the lock stores in which the run holds its locks
     * @param by the user who sent the trigger, such as {@code alice@web1}
     * @param slot the slot of an {@code exec --slot}. A job run has its slot as the trigger id.
     */
    record Run(
            String runId,
            String ownerToken,
            long fencingToken,
            Optional<String> triggerId,
            String source,
            List<String> locks,
            List<String> stores,
            Optional<String> by,
            Optional<String> slot) {
        /** A copy for the run of an {@code exec --slot}. */
        public Run inSlot(Optional<String> id) {
            return new Run(runId, ownerToken, fencingToken, triggerId, source, locks, stores, by, id);
        }

        /**
         * Returns the kind of work that the lock was taken for. Only job runs have a trigger id, so a run with an id is
         * a job run even if an older node recorded a different source.
         */
        public RunKind kind() {
            return triggerId.isPresent() ? RunKind.JOB : RunKind.of(source);
        }
    }

    /**
     * The run that a takeover or handoff repeats.
     *
     * @param attempt how often the work has been started, including the new run
     */
    record PreviousRun(String runId, Optional<String> node, int attempt) {}

    /**
     * A node has acquired a job's locks and is about to start the run.
     *
     * @param reason {@code trigger}, {@code takeover}, {@code handoff} or {@code queued}
     */
    record LockWon(String indexerId, Instant at, Run run, String reason, Duration ttl, Optional<PreviousRun> previous)
            implements OfIndexer {
        @Override
        public String name() {
            return "lock-won";
        }

        /**
         * Returns the kind of work that the lock was taken for. A queued or repeated run is always a job run, although
         * older nodes may record it with the source of the preceding {@code exec}.
         */
        public RunKind kind() {
            return reason.equals("queued") || previous.isPresent() ? RunKind.JOB : run.kind();
        }
    }

    /**
     * A trigger caused no run on this node and was not queued.
     *
     * @param holder the node that holds the lock; empty for a free lock or an external client
     * @param holderOwner the lock's owner token
     * @param remaining the time until the lock expires
     * @param store the lock store that reported the holder
     * @param intoRun how long the holder had been running
     * @param waited how long an {@code unavailable} trigger had waited for the lock stores
     * @param pause who paused the job, if that is why the trigger was dropped
     */
    record Skipped(
            String indexerId,
            Instant at,
            Optional<String> triggerId,
            String source,
            SkipReason reason,
            Optional<String> holder,
            Optional<String> holderOwner,
            Optional<Duration> remaining,
            Optional<String> store,
            Optional<Duration> intoRun,
            Optional<Duration> waited,
            Optional<PausedBy> pause)
            implements OfIndexer {
        @Override
        public String name() {
            return "skipped";
        }
    }

    /**
     * The origin of a pause.
     *
     * @param operator such as {@code alice@web1}
     * @param reason may be empty
     */
    record PausedBy(String operator, String reason) {
        /** Text such as {@code by alice@web1: storage migration}. */
        public String text() {
            return "by " + operator + (reason.isEmpty() ? "" : ": " + reason);
        }
    }

    /**
     * A trigger was stored, and a node will run it later. The fields from {@code holder} on have the same meaning as in
     * {@link Skipped}.
     *
     * @param minFencingToken the trigger stays pending until a run with at least this fencing token has completed;
     *     {@code since} in JSON
     * @param remaining with the reason {@code RECOVERY}, the time until a restarted Redis grants locks
     */
    record Queued(
            String indexerId,
            Instant at,
            Optional<String> triggerId,
            String source,
            QueueReason reason,
            long minFencingToken,
            Optional<String> holder,
            Optional<String> holderOwner,
            Optional<Duration> remaining,
            Optional<String> store)
            implements OfIndexer {
        @Override
        public String name() {
            return "queued";
        }

        /** Says why the trigger waits. */
        public String explanation() {
            if (reason == QueueReason.RECOVERY && remaining.isPresent()) {
                return "waiting " + (remaining.get().toSeconds() + 1)
                        + " s, because a lock store has restarted or failed over, and may have lost locks that are still in use";
            }
            return reason.explanation();
        }
    }

    /**
     * All processes of a run have exited, and its locks are released or left to expire.
     *
     * @param detail why the run failed, was deferred or was cancelled, such as {@code needs-repair}
     * @param repaired the Magento indexers whose stale state this run has reset
     * @param duration how long the command ran
     * @param held how long the locks were held
     * @param killedChildren whether leftover child processes were killed
     * @param retryIn the delay before the next attempt; empty if no retry follows
     * @param abandoned whether the run was interrupted and will not be repeated
     * @param indexes the ids of the Magento indexes that the run has changed, whatever its outcome
     */
    record Released(
            String indexerId,
            Instant at,
            Run run,
            RunOutcome outcome,
            Optional<String> detail,
            List<String> repaired,
            Optional<Integer> exitCode,
            Duration duration,
            Duration held,
            Optional<String> outputTail,
            boolean killedChildren,
            Optional<Duration> retryIn,
            boolean abandoned,
            List<String> indexes)
            implements OfIndexer {
        /** Starts the {@code detail} of a cancelled run. The operator's name follows. */
        public static final String REVOKED_BY = "revoked by ";

        public Released {
            repaired = List.copyOf(repaired);
            indexes = List.copyOf(indexes);
        }

        /**
         * Creates the event for a run that killed no child processes, changed no indexes, has no retry and was not
         * abandoned.
         */
        public Released(
                String indexerId,
                Instant at,
                Run run,
                RunOutcome outcome,
                Optional<String> detail,
                List<String> repaired,
                Optional<Integer> exitCode,
                Duration duration,
                Duration held,
                Optional<String> outputTail) {
            this(
                    indexerId,
                    at,
                    run,
                    outcome,
                    detail,
                    repaired,
                    exitCode,
                    duration,
                    held,
                    outputTail,
                    /* killedChildren= */ false,
                    Optional.empty(),
                    /* abandoned= */ false,
                    List.of());
        }

        /** The operator who cancelled the run, if it lost its lock that way. */
        public Optional<String> cancelledBy() {
            return detail.filter(text -> outcome.equals(RunOutcome.LOCK_LOST) && text.startsWith(REVOKED_BY))
                    .map(text -> text.substring(REVOKED_BY.length()));
        }

        public boolean succeeded() {
            return outcome.succeeded();
        }

        /** Whether the command failed or timed out, as opposed to being interrupted. */
        public boolean failed() {
            return outcome.failedOrTimedOut();
        }

        /** Whether the run was interrupted and is still pending, so that a node repeats it. */
        public boolean awaitsRepeat() {
            return !abandoned && outcome.isCutShort();
        }

        @Override
        public String name() {
            return "released";
        }
    }

    /**
     * A run has lost its lease. Published as soon as the node notices, so the command may still be running.
     *
     * @param cause {@code expired}, {@code taken}, {@code missing}, {@code revoked} or {@code stores-silent}
     */
    record LockLost(String indexerId, Instant at, Run run, String cause) implements OfIndexer {
        @Override
        public String name() {
            return "lock-lost";
        }
    }

    /**
     * An operator has revoked a lock.
     *
     * @param by the operator, such as {@code deploy@web1}
     * @param holder the node that held the lock; empty for an external client
     * @param remaining the rest of the lease; empty if the lock had no expiry
     * @param free whether the lock was freed at once, without waiting for its holder to stop
     */
    record LockRevoked(
            String indexerId,
            Instant at,
            String by,
            Optional<String> holder,
            String holderOwner,
            Optional<Duration> remaining,
            boolean free)
            implements OfIndexer {
        @Override
        public String name() {
            return "lock-revoked";
        }
    }

    /**
     * A trigger was invalid, or the node was overloaded.
     *
     * @param unknownIndexer the name that the node does not know, shortened; empty for any other cause
     */
    record TriggerRejected(
            Optional<String> indexer,
            Instant at,
            Optional<String> triggerId,
            String source,
            String error,
            Optional<String> unknownIndexer)
            implements CoordinatorEvent {
        /** A rejection that names no unknown job. */
        public TriggerRejected(
                Optional<String> indexer, Instant at, Optional<String> triggerId, String source, String error) {
            this(indexer, at, triggerId, source, error, Optional.empty());
        }

        @Override
        public String name() {
            return "trigger-rejected";
        }
    }

    /** A lease was renewed. Heartbeats are not sent to Redis and not stored. */
    record Heartbeat(String indexerId, Instant at, Run run, Duration remaining) implements OfIndexer {
        @Override
        public String name() {
            return "heartbeat";
        }
    }

    /** A lock store is unreachable from this node, or rejects its writes. */
    record StoreDown(Instant at, String store, String error) implements CoordinatorEvent {
        @Override
        public String name() {
            return "store-down";
        }
    }

    /** A lock store that was down works again. */
    record StoreUp(Instant at, String store) implements CoordinatorEvent {
        @Override
        public String name() {
            return "store-up";
        }
    }
}
