package io.github.indexercoordinator.testing;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends each skipped test or class, with its reason, to the file named by {@code SKIPPED_TESTS_LOG}. CI compares that
 * file with the expected skips. Maven's reports cannot be used, because they omit a class whose {@code @BeforeAll}
 * assumption fails.
 */
public final class SkippedTestLog implements TestExecutionListener {
    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            executionSkipped(
                    test, result.getThrowable().map(Throwable::getMessage).orElse("aborted"));
        }
    }

    @Override
    public synchronized void executionSkipped(TestIdentifier test, String reason) {
        String log = System.getenv("SKIPPED_TESTS_LOG");
        if (log == null) {
            return;
        }
        try {
            Files.writeString(
                    Path.of(log), test.getUniqueId() + " " + reason.replace('\n', ' ') + "\n", CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
