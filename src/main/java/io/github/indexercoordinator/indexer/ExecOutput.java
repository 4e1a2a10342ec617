package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.EnvFile;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.MaskFile;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.event.ErrorLine;
import io.github.indexercoordinator.event.ShortOutput;
import io.github.indexercoordinator.guard.OutputLines;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Collects the last lines of the output of an {@code exec --capture}. Only those lines are masked, because the whole
 * output may be as large as a database dump. Thread-safe.
 */
public final class ExecOutput implements OutputLines.Receiver {
    /**
     * The result of a command that succeeded, but some of whose output could not be copied to this process's standard
     * output. 74 is {@code EX_IOERR}.
     */
    static final RunResult LOST = RunResult.of(74);

    private final OutputTail unmasked = new OutputTail(Limits.OUTPUT_BYTES);
    private final int eventBytes;
    private volatile Redactor redactor;
    private volatile boolean lost;

    /** Masks the secrets of the configuration, and those in the caller's variables and command. */
    public ExecOutput(Configuration configuration, Map<String, String> environment, List<String> command) {
        redactor = new Redactor(configuration, environment);
        redactor.addCommand(command);
        eventBytes = configuration.events().outputTail();
    }

    @Override
    public void accept(String line) {
        unmasked.add(line);
    }

    @Override
    public int maskableLength(String unfinished) {
        return redactor.maskableLength(unfinished);
    }

    /**
     * Also masks the secrets in a job's {@code envFile} and {@code maskFile}, which the command may read. Blocks for a
     * limited time.
     */
    public void hideEnvFilesOf(IndexerSettings job) {
        Redactor known = redactor.withSecrets(MaskFile.read(job).secrets());
        redactor = known;
        try {
            redactor = known.with(EnvFile.read(job).variables());
        } catch (IOException notForThisUser) {
            // Harmless: the command runs without the env file, and cannot print a file that it cannot read.
        }
    }

    @Override
    public void onCopyLost() {
        lost = true;
    }

    boolean isLost() {
        return lost;
    }

    /** The masked last lines. */
    public OutputPart lastLines() {
        OutputPart kept = unmasked.after(0, Duration.ZERO);
        String text = Arrays.stream(kept.text().split("\n", -1))
                .map(line -> RunOutput.masked(line, redactor::redact))
                .collect(Collectors.joining("\n"));
        return new OutputPart(kept.from(), kept.next(), text, Optional.empty());
    }

    /** Returns the masked last lines, shortened to the size limit of the {@code released} event. */
    String eventTail() {
        String text = lastLines().text();
        OutputTail tail = new OutputTail(eventBytes);
        ShortOutput.overwritten(text).lines().forEach(tail::add);
        return tail.textWithError(ErrorLine.of(text));
    }
}
