package io.github.indexercoordinator.magento.install;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.host.CallerLocale;
import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.config.host.LaunchMechanism;
import io.github.indexercoordinator.config.host.NodeVariables;
import io.github.indexercoordinator.config.host.ThreadLifetime;
import io.github.indexercoordinator.config.host.Timeouts;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs a program without a shell and with a time limit, and returns its output. */
public final class BoundedProcess {
    private static final File NOTHING = ProcessBuilder.Redirect.DISCARD.file();

    private final Map<String, String> environment;
    private final Duration limit;

    /**
     * Creates a runner.
     *
     * @param environment the program's variables; those that are private to the node are withheld
     * @param limit the time after which the program and its children are killed
     */
    public BoundedProcess(Map<String, String> environment, Duration limit) {
        this.environment = environment;
        this.limit = limit;
    }

    /**
     * Runs the command and returns its standard output. Blocks.
     *
     * @throws IOException if the program cannot be started, times out, exits with a code other than 0, or prints
     *     nothing or too much; the message names the program
     */
    public String ask(List<String> command, Path directory) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectInput(NOTHING)
                .redirectError(NOTHING);
        builder.environment().clear();
        environment.forEach((name, value) -> {
            if (!NodeVariables.isPrivate(name)) {
                builder.environment().put(name, value);
            }
        });
        CallerLocale.restore(builder.environment());
        LaunchMechanism.check();
        Process process = builder.start();
        ThreadLifetime.killAtLastStop(process, Duration.ZERO);
        try {
            return awaitOutput(process, command.get(0));
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private String awaitOutput(Process process, String name) throws IOException {
        CompletableFuture<byte[]> printed = CompletableFuture.supplyAsync(
                () -> read(process.getInputStream()), task -> DaemonThreads.start("program-output", task));
        try {
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(name + " did not finish within " + limit.toSeconds() + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(name + " was interrupted", e);
        }
        if (process.exitValue() != 0) {
            throw new IOException(name + " failed with exit code " + process.exitValue());
        }
        // A child process may keep the pipe open, so the wait for the end of the output is limited.
        byte[] bytes =
                Timeouts.complete(printed, new byte[0], Duration.ofSeconds(1)).join();
        if (bytes.length == 0 || bytes.length > Limits.FILE_BYTES) {
            throw new IOException(name + (bytes.length == 0 ? " printed nothing" : " printed more than 4 MiB"));
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static byte[] read(InputStream in) {
        try {
            byte[] bytes = in.readNBytes(Limits.FILE_BYTES + 1);
            in.transferTo(OutputStream.nullOutputStream()); // Keeps the program from blocking on a full pipe.
            return bytes;
        } catch (IOException killed) {
            return new byte[0];
        }
    }
}
