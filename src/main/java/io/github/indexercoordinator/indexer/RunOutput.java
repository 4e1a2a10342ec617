package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.EnvFile;
import io.github.indexercoordinator.config.MaskFile;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.event.ErrorLine;
import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.ShortOutput;
import io.github.indexercoordinator.guard.OutputLines;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Masks the secrets in a run's output, and passes the output to the history and the log. Lines arrive on the thread
 * that reads the command's output.
 */
final class RunOutput implements OutputLines.Receiver, HandlerOutput {
    private static final Logger LOG = LoggerFactory.getLogger("indexer.output");

    private final String job;
    private final String runId;
    private final RunOutputs outputs;
    private final Consumer<String> unmasked;
    private final Consumer<String> history;
    private final OutputTail tail;
    /** False if no output may leave this node in events, messages or the ledger. */
    private final boolean sharesOutput;

    private volatile Redactor redactor;
    private volatile String lastLine = "";
    private volatile boolean inStackTrace;

    /** @param unmasked receives each line as it was printed */
    RunOutput(RunStart run, RunResources resources, Consumer<String> unmasked) {
        job = run.indexer();
        runId = run.id();
        this.unmasked = unmasked;
        outputs = resources.outputs();
        redactor = resources.redactor();
        history = outputs.begin(runId);
        tail = new OutputTail(resources.outputTail());
        sharesOutput = resources.outputTail() > 0;
    }

    @Override
    public void accept(String line) {
        int report = line.indexOf(RunPlan.CONTROL_PREFIX);
        if (report >= 0) {
            // A report is a message from the command to its RunPlan. Text before it on the same line is a wrapper
            // script's prefix or an unfinished line, and is kept as output. Text before the frequent "running" reports
            // can only be a prefix, and is dropped.
            if (report > 0 && !line.contains(RunPlan.RUNNING)) {
                accept(line.substring(0, report));
            }
            unmasked.accept(line.substring(report));
            return;
        }
        String masked = masked(line);
        keep(masked);
        if (!PrintableText.withoutColors(masked).isBlank()) {
            lastLine = masked;
        }
        unmasked.accept(line);
        if (outputs.logged() && !inStackTrace) {
            log(Level.INFO).addMarker(LogLine.JOB_OUTPUT).log(masked);
        }
    }

    @Override
    public void failed(Throwable failure) {
        inStackTrace = true;
        outputs.setFailure(runId, MaskedException.copyOf(failure, this::masked));
    }

    @Override
    public void unfinished(String line) {
        outputs.setUnfinished(runId, () -> {
            String text = PrintableText.withoutColors(line).replaceFirst("\\e[\\[0-9;:]*\\z", "");
            return masked(text.substring(0, maskableLength(text)));
        });
    }

    @Override
    public int maskableLength(String unfinished) {
        return redactor.maskableLength(unfinished);
    }

    String masked(String line) {
        return masked(line, redactor::redact);
    }

    /**
     * Masks a line, including secrets that appear only when it is displayed. Removing color codes or applying carriage
     * returns can join the pieces of a secret.
     */
    static String masked(String line, UnaryOperator<String> mask) {
        return maskedIfRevealing(
                maskedIfRevealing(mask.apply(line), mask, PrintableText::withoutColors),
                mask,
                ShortOutput::overwritten);
    }

    private static String maskedIfRevealing(String line, UnaryOperator<String> mask, UnaryOperator<String> display) {
        String shown = display.apply(line);
        String masked = shown.equals(line) ? line : mask.apply(shown);
        return masked.equals(shown) ? line : masked;
    }

    /** Also masks the secrets of the job's env files, and logs the warnings about them. */
    void hide(EnvFile.Content files) {
        redactor = redactor.with(files.variables());
        files.warnings().forEach(warning -> log(Level.WARN).log("envFile " + warning));
    }

    /** Also masks the secrets of the job's mask files, and logs the warnings about them. */
    void hide(MaskFile files) {
        redactor = redactor.withSecrets(files.secrets());
        files.warnings().forEach(warning -> log(Level.WARN).log("maskFile " + warning));
    }

    /** Adds a line that is already masked. */
    void keep(String line) {
        tail.add(ShortOutput.overwritten(line));
        history.accept(line);
    }

    /** The last lines, for the {@code released} event of a run that did not succeed. */
    Optional<String> tail(RunOutcome outcome) {
        return Optional.of(outcome.failedOrTimedOut() ? tail.textWithError(errorLine()) : tail.text())
                .filter(text -> !text.isEmpty() && !outcome.succeeded());
    }

    boolean isShared() {
        return sharesOutput;
    }

    /** The line that best explains a failure; may be empty. */
    String errorLine() {
        return sharesOutput ? ErrorLine.of(outputs.of(runId).orElse("")) : "";
    }

    /**
     * Returns the line to show for {@code warnOnOutput}: the error line of the output, or else its last line. The line
     * is an empty string if no output may leave this node. The result is absent if the command has printed only blank
     * lines.
     */
    Optional<String> notableLine() {
        return lastLine.isEmpty()
                ? Optional.empty()
                : Optional.of(errorLine())
                        .filter(line -> !line.isEmpty())
                        .or(() -> Optional.of(sharesOutput ? lastLine : ""));
    }

    /** A log entry that appears with the run's output. */
    LoggingEventBuilder log(Level level) {
        return LogLine.at(LOG, level).addKeyValue("indexer", job).addKeyValue("run", runId);
    }
}
