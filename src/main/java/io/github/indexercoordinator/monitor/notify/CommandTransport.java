package io.github.indexercoordinator.monitor.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.config.host.CallerLocale;
import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.LaunchMechanism;
import io.github.indexercoordinator.config.host.NodeVariables;
import io.github.indexercoordinator.config.host.ThreadLifetime;
import io.github.indexercoordinator.config.host.Timeouts;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Reader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Runs a program with the notification's JSON on its standard input. A failure shows the last line of its standard
 * error.
 *
 * @param mask hides the known secrets in that line
 */
record CommandTransport(Vertx vertx, List<String> command, UnaryOperator<String> mask) {
    private static final int MAX_ERROR_LENGTH = 8_192;

    /** How long to wait for the program's standard error to close. A child process may keep it open. */
    private static final Duration ERROR_WAIT = Duration.ofMillis(500);

    Future<Void> send(JsonObject message) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        // Use a dedicated thread, so that a program that does not read its input cannot block one of the node's
        // workers.
        DaemonThreads.start("notify-command", () -> {
            try {
                run(message, result);
            } catch (DeliveryException | IOException | InterruptedException | RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        return Future.fromCompletionStage(result, vertx.getOrCreateContext());
    }

    private void run(JsonObject message, CompletableFuture<Void> result)
            throws DeliveryException, IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.environment().keySet().removeIf(NodeVariables::isPrivate);
        CallerLocale.restore(builder.environment());
        LaunchMechanism.check();
        Process process = FileAccess.to(command.get(0)).call(builder::start, Process::destroyForcibly);
        ThreadLifetime.killAtLastStop(process, Channel.TIMEOUT);
        CompletableFuture<String> error = lastLineOf(process.errorReader(UTF_8));
        long timer = vertx.setTimer(Channel.TIMEOUT.toMillis(), expired -> {
            result.completeExceptionally(new IOException("killed after " + Channel.TIMEOUT.toSeconds() + " s"));
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.toHandle().destroyForcibly();
        });
        try (OutputStream input = process.getOutputStream()) {
            input.write((message.encode() + "\n").getBytes(UTF_8));
        } catch (IOException closed) {
            // The program does not have to read its input. Only its exit code determines the result.
        }
        int exitCode = process.waitFor();
        vertx.cancelTimer(timer);
        if (exitCode != 0) {
            String line = Timeouts.complete(error, "", ERROR_WAIT).join();
            throw DeliveryException.refusal("exit code " + exitCode + (line.isEmpty() ? "" : ": " + line));
        }
        result.complete(null);
    }

    /** Returns the stream's last line. Reads the whole stream, so that the program never blocks on a full pipe. */
    private CompletableFuture<String> lastLineOf(Reader stream) {
        CompletableFuture<String> line = new CompletableFuture<>();
        DaemonThreads.start("notify-command-error", () -> {
            StringBuilder end = new StringBuilder();
            char[] chunk = new char[MAX_ERROR_LENGTH];
            try (stream) {
                for (int count = stream.read(chunk); count >= 0; count = stream.read(chunk)) {
                    end.append(chunk, 0, count).delete(0, Math.max(0, end.length() - MAX_ERROR_LENGTH));
                }
            } catch (IOException closed) {
                // The program was killed, and the timeout is reported as the error.
            }
            // Drop a truncated first line. Its missing start may be what identifies a secret for masking.
            String text = end.length() < MAX_ERROR_LENGTH
                    ? end.toString()
                    : end.toString().replaceFirst(".*", "");
            line.complete(mask.apply(text.strip().lines().reduce("", (earlier, later) -> later)));
        });
        return line;
    }
}
