package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.indexer.RunPlan.Next;
import io.github.indexercoordinator.indexer.RunResult;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Follows the PHP processes of one run. Each reports whether it is the last, or which state the next one needs, in a
 * line that {@code Pass.php} prints. The node does not interpret that state. Thread-safe.
 */
public final class Passes {
    /** Recovery, retries and postponed views need about ten in a row at most. */
    private static final int MAX_WITHOUT_PROGRESS = 20;

    private static final int UNFINISHED = 75;
    private static final int FATAL_ERROR = 255;
    /** May follow output of an extension that has not ended its line. */
    private static final Pattern REPORT = Pattern.compile(Pattern.quote(RunPlan.CONTROL_PREFIX)
            + "(?:connected|last ([01])|next ([01]) (\\d) ([A-Za-z0-9+/=]+))]\\s*$");

    private record Request(boolean followsProgress, Duration delay) {}

    private final IndexerStates shop;
    private final String flag;

    private String id = "";
    private List<String> state = List.of();
    private @Nullable Request request;
    private boolean last;
    private boolean succeeded;
    /** Without PHP's output and Magento's flag table, the exit code is the only report. */
    private boolean canReceiveReports;

    private int withoutProgress;

    public Passes(String job, IndexerStates shop) {
        this.shop = shop;
        flag = "pass_" + job.replaceAll("[^\\w.-]", "_");
    }

    /** Begins a pass, and returns its command with the latest state. */
    public synchronized List<String> begin(List<String> command) {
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
        if (!report.find()) {
            return;
        }
        canReceiveReports = true;
        last = report.group(1) != null;
        succeeded = "1".equals(report.group(1));
        request = null;
        if (report.group(4) != null) {
            request = new Request(report.group(2).equals("1"), Duration.ofSeconds(Long.parseLong(report.group(3))));
            state = List.of("--state=" + report.group(4));
        }
    }

    /** The next pass or the run's failure. Empty if the pass was the last or has died, so that its exit code counts. */
    public synchronized Future<Optional<Next>> ended(int exitCode, List<String> command) {
        // A wrapper may hide the output, and replace the exit code.
        if (exitCode == FATAL_ERROR || RunResult.of(exitCode).signal().isPresent()) {
            return Future.succeededFuture(Optional.empty());
        }
        Future<?> reported = last || request != null
                ? Future.succeededFuture()
                : shop.passReport(flag, id).andThen(stored -> stored.result().ifPresent(this::onStoredReport));
        return reported.map(done -> next(exitCode, command));
    }

    private synchronized void onStoredReport(String line) {
        canReceiveReports = true;
        onOutput(line);
    }

    private synchronized Optional<Next> next(int exitCode, List<String> command) {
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
        withoutProgress = next.followsProgress() ? 0 : withoutProgress + 1;
        return withoutProgress >= MAX_WITHOUT_PROGRESS
                ? failure(exitCode, withoutProgress + " PHP processes in a row made no progress; read the run's output")
                : Optional.of(new Next.Command(begin(command), next.delay(), next.followsProgress()));
    }

    private static Optional<Next> failure(int exitCode, String detail) {
        return Optional.of(new Next.Done(new RunResult(exitCode, false, Optional.of(detail), List.of())));
    }
}
