package io.github.indexercoordinator.chaos;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds runs that were killed or repeated although no fault made that necessary.
 *
 * @param runs the runs of all jobs, in order of their start times
 * @param log the log lines of all nodes
 */
record DisruptionChecker(List<RecordedRun> runs, List<String> log, FaultLog faults) {
    private static final Set<String> TIMEOUTS = Set.of("expired", "stores-silent");

    /** A gap of this many microseconds in a command's record indicates that the host was overloaded. */
    private static final long OVERLOAD = 500_000;

    /** Why a run was killed or repeated. */
    enum Verdict {
        /** No fault explains the kill or repeat. */
        VIOLATION,
        /**
         * The node could not renew its lease or store the result, the host was overloaded, or there was a second
         * holder.
         */
        UNAVOIDABLE,
        /** A data loss. */
        DOCUMENTED_EXCEPTION
    }

    /** One kill or repeat. */
    record Finding(Verdict verdict, String text) {}

    /** A node's log line about a run. */
    private record Logged(String line) {
        String field(String name) {
            Matcher matcher = Pattern.compile("(?:^| )" + name + "=(\\S+)").matcher(line);
            return matcher.find() ? matcher.group(1) : "";
        }

        long time() {
            return Instant.EPOCH.until(Instant.parse(field("ts")), ChronoUnit.MICROS);
        }

        /** The time of the grant, which the fencing token records. */
        long grantedAt() {
            return Long.parseLong(field("fence"));
        }

        Job job() {
            return Job.of(field("indexer"));
        }
    }

    /** The runs that were stopped because of a lost lock. */
    List<Finding> kills() {
        return logged("lock-lost")
                .filter(loss -> seen(loss).filter(RecordedRun::completed).isEmpty())
                .map(loss -> new Finding(judgeKill(loss), "needless kill: " + loss.line()))
                .toList();
    }

    private Verdict judgeKill(Logged loss) {
        // With any other cause, the node's lease was still valid in enough stores.
        boolean timedOut = TIMEOUTS.contains(loss.field("cause"));
        boolean overloaded = seen(loss).map(run -> run.longestGap() >= OVERLOAD).orElse(true);
        if (hasSecondHolder(loss)
                || (timedOut && (overloaded || !faults.couldRenew(loss.field("node"), loss.time())))) {
            return Verdict.UNAVOIDABLE;
        }
        return faults.hasException(loss.time(), loss.time()) ? Verdict.DOCUMENTED_EXCEPTION : Verdict.VIOLATION;
    }

    /** A second holder may be stopped before its command records anything, so the nodes' grants count too. */
    private boolean hasSecondHolder(Logged loss) {
        long start = seen(loss).map(RecordedRun::start).orElseGet(loss::grantedAt);
        boolean running = runs.stream()
                .filter(run -> !run.id().equals(loss.field("run")) && run.job().excludes(loss.job()))
                .anyMatch(run -> run.fence() <= loss.time() && run.last() > start);
        return running
                || logged("lock-won")
                        .filter(won -> !won.field("run").equals(loss.field("run")))
                        .filter(won -> won.job().excludes(loss.job()))
                        .anyMatch(won -> won.grantedAt() > start && won.grantedAt() <= loss.time());
    }

    /**
     * Finds each successful run whose trigger id had already succeeded. A retry of a failed run keeps the id, but does
     * not count as a repeat.
     */
    List<Finding> repeats() {
        List<Finding> found = new ArrayList<>();
        Map<String, RecordedRun> newest = new HashMap<>();
        for (RecordedRun run : runs) {
            if (run.succeeded() && !run.triggerId().isEmpty()) {
                RecordedRun earlier = newest.put(run.job().id() + " " + run.triggerId(), run);
                if (earlier != null) {
                    found.add(
                            new Finding(judgeRepeat(earlier, run), "repeated trigger id: " + earlier + " and " + run));
                }
            }
        }
        return found;
    }

    /** A run whose node could not store the result counts as interrupted, even if its command had just finished. */
    private Verdict judgeRepeat(RecordedRun first, RecordedRun second) {
        Optional<Logged> release = logged("released")
                .filter(line -> line.field("run").equals(first.id()))
                .filter(line -> line.field("outcome").equals("succeeded"))
                .findFirst();
        boolean stored = release.filter(line -> faults.couldRenew(first.node(), line.time()))
                .isPresent();
        if (!stored) {
            return Verdict.UNAVOIDABLE;
        }
        return faults.hasException(first.start(), second.start()) ? Verdict.DOCUMENTED_EXCEPTION : Verdict.VIOLATION;
    }

    private Optional<RecordedRun> seen(Logged line) {
        String id = line.field("run");
        return runs.stream().filter(run -> run.id().equals(id)).findFirst();
    }

    private Stream<Logged> logged(String event) {
        return log.stream().filter(line -> line.contains(" msg=" + event + " ")).map(Logged::new);
    }
}
