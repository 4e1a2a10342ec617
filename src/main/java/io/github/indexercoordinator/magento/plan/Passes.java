package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.indexer.RunPlan.Next;
import io.github.indexercoordinator.indexer.RunResult;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the passes (PHP processes) of one run. Each pass prints report lines through {@code PassReport.php}. Its final
 * report contains its results, and either marks it as the last pass or contains the state for the next pass. The node
 * forwards that state without interpreting it. Thread-safe.
 */
public final class Passes {
    /**
     * The limit on consecutive passes without progress. Recovery, retries and postponed views need about ten at most.
     */
    private static final int MAX_WITHOUT_PROGRESS = 20;

    private static final int UNFINISHED = 75;
    private static final int FATAL_ERROR = 255;
    private static final String UNREPORTED_ERROR = "it could not report its error; read the run's output or PHP's log";
    /**
     * Matches a report. It need not start the line, because an extension may have printed text without a line break.
     */
    private static final Pattern REPORT = Pattern.compile(Pattern.quote(RunPlan.CONTROL_PREFIX)
            + "(?<status>connected|running|died|last (?<succeeded>[01])"
            + "|next (?<progress>[01]) (?<delay>\\d) (?<state>[A-Za-z0-9+/=]+))"
            + "(?: (?<results>[A-Za-z0-9+/=]+))?]\\s*$");

    private record Request(boolean followsProgress, Duration delay) {}

    private final IndexerStates shop;
    private final String flag;

    private String id = "";
    private List<String> state = List.of();
    private @Nullable Request request;
    private boolean last;
    private boolean succeeded;
    /**
     * Whether PHP's output or Magento's {@code flag} table is readable. If neither is, only the exit code shows a
     * pass's result.
     */
    private boolean canReceiveReports;

    private boolean seesOutput;
    private int withoutProgress;

    private PassResults earlier = PassResults.NONE;
    private PassResults current = PassResults.NONE;
    private boolean endedNormally;
    /** Whether the current pass may have sent a report that has not arrived, as when a wrapper buffers the output. */
    private boolean mayLackReport;

    private boolean lacksEarlierReport;

    private final Map<Optional<String>, Integer> deathsByView = new HashMap<>();
    private Optional<PassDeath> death = Optional.empty();

    public Passes(String job, IndexerStates shop) {
        this.shop = shop;
        flag = "pass_" + job.replaceAll("[^\\w.-]", "_");
    }

    /** Begins a pass, and returns its command with the latest state. */
    public synchronized List<String> begin(List<String> command) {
        earlier = results();
        lacksEarlierReport = lacksReports();
        current = PassResults.NONE;
        mayLackReport = true;
        endedNormally = false;
        death = Optional.empty();
        request = null;
        last = false;
        id = UUID.randomUUID().toString();
        List<String> words = new ArrayList<>(command);
        words.addAll(List.of("--flag=" + flag, "--pass=" + id));
        words.addAll(state);
        return words;
    }

    /** Receives a line of the current pass. */
    public synchronized void onOutput(String line) {
        Matcher report = REPORT.matcher(line);
        if (report.find()) {
            seesOutput = true;
            canReceiveReports = true;
            accept(report);
        }
    }

    private void accept(Matcher report) {
        if (report.group("results") != null) {
            Optional<PassResults> results = PassResults.decode(report.group("results"));
            if (results.isEmpty()) {
                return;
            }
            current = results.get();
        }
        last = report.group("succeeded") != null;
        succeeded = "1".equals(report.group("succeeded"));
        request = null;
        if (report.group("state") != null) {
            Duration delay = Duration.ofSeconds(Long.parseLong(report.group("delay")));
            request = new Request(report.group("progress").equals("1"), delay);
            state = List.of("--state=" + report.group("state"));
        }
        mayLackReport = !hasReportedEnd() && !report.group("status").equals("died");
    }

    private boolean hasReportedEnd() {
        return last || request != null;
    }

    /** The results of all passes so far. */
    synchronized PassResults results() {
        return earlier.followedBy(endedNormally ? current : current.cutShort());
    }

    /** Whether a pass may have updated views that {@link #results} does not name. */
    synchronized boolean lacksReports() {
        return lacksEarlierReport || mayLackReport;
    }

    /** Whether the last pass has reported that its work failed. */
    synchronized boolean hasReportedFailure() {
        return last && !succeeded;
    }

    synchronized boolean seesOutput() {
        return seesOutput;
    }

    synchronized boolean canReceiveReports() {
        return canReceiveReports;
    }

    /**
     * Handles the exit of the current pass, and returns the next pass or the run's failure. Empty if the caller must
     * decide from the exit code or from {@link #death}.
     */
    public synchronized Future<Optional<Next>> ended(int exitCode, List<String> command) {
        // A wrapper may hide the output, and replace the exit code.
        Future<?> reported = Future.succeededFuture();
        if (mayLackReport) {
            reported =
                    shop.passReport(flag, id).andThen(stored -> stored.result().ifPresent(this::onStoredReport));
        }
        return reported.map(done -> next(exitCode, command));
    }

    private synchronized void onStoredReport(String line) {
        canReceiveReports = true;
        Matcher report = REPORT.matcher(line);
        if (report.find()) {
            accept(report);
        }
        mayLackReport = false;
    }

    private synchronized Optional<Next> next(int exitCode, List<String> command) {
        Optional<String> signal = RunResult.of(exitCode).signal();
        boolean endedInView = current.view().isPresent() && !hasReportedEnd();
        if (signal.isPresent() || endedInView) {
            countDeath(current.error().or(() -> signal).orElse(UNREPORTED_ERROR));
            return Optional.empty();
        }
        if (exitCode == FATAL_ERROR) {
            return Optional.empty();
        }
        endedNormally = hasReportedEnd();
        if (last) {
            return succeeded || exitCode != 0 ? Optional.empty() : Optional.of(new Next.Done(RunResult.of(1)));
        }
        Request next = request;
        if (next == null) {
            boolean exitCodeCounts = exitCode == 0 ? !canReceiveReports : exitCode != UNFINISHED;
            return exitCodeCounts
                    ? Optional.empty()
                    : failure(exitCode, "PHP did not report the end of its work; check the job's command and output");
        }
        withoutProgress++;
        if (next.followsProgress()) {
            withoutProgress = 0;
            deathsByView.clear();
        }
        return withoutProgress >= MAX_WITHOUT_PROGRESS
                ? failure(exitCode, withoutProgress + " PHP processes in a row made no progress; read the run's output")
                : Optional.of(new Next.Command(begin(command), next.delay(), next.followsProgress()));
    }

    private void countDeath(String error) {
        death = Optional.of(new PassDeath(current.view(), error, deathsByView.merge(current.view(), 1, Integer::sum)));
        withoutProgress = 0; // Deaths have their own limit.
    }

    /** The death of the pass that has just {@link #ended}; empty if it did not die. */
    public synchronized Optional<PassDeath> death() {
        return death;
    }

    private static Optional<Next> failure(int exitCode, String detail) {
        return Optional.of(new Next.Done(new RunResult(exitCode, false, Optional.of(detail), List.of())));
    }
}
