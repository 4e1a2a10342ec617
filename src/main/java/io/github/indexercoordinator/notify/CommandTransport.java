package io.github.indexercoordinator.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.config.CallerLocale;
import io.github.indexercoordinator.config.NodeVariables;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs a program with the notification's JSON on its standard input. Its output may hold secrets and is discarded. */
record CommandTransport(Vertx vertx, List<String> command) {
    Future<Void> send(Notification message) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        // A thread of its own: a program that does not read its input must not occupy one of the node's workers.
        Thread thread = new Thread(
                () -> {
                    try {
                        run(message, result);
                    } catch (IOException | InterruptedException | RuntimeException e) {
                        result.completeExceptionally(e);
                    }
                },
                "notify-command");
        thread.setDaemon(true);
        thread.start();
        return Future.fromCompletionStage(result, vertx.getOrCreateContext());
    }

    private void run(Notification message, CompletableFuture<Void> result) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.environment().keySet().removeIf(NodeVariables::isPrivate);
        CallerLocale.restore(builder.environment());
        Process process = builder.start();
        long timer = vertx.setTimer(Channel.TIMEOUT.toMillis(), expired -> {
            result.completeExceptionally(new IOException("killed after " + Channel.TIMEOUT.toSeconds() + " s"));
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.toHandle().destroyForcibly();
        });
        try (OutputStream input = process.getOutputStream()) {
            input.write((message.toJson().encode() + "\n").getBytes(UTF_8));
        } catch (IOException closed) {
            // The program does not have to read its input. Its exit code decides.
        }
        int exitCode = process.waitFor();
        vertx.cancelTimer(timer);
        if (exitCode != 0) {
            throw new IOException("exit code " + exitCode);
        }
        result.complete(null);
    }
}
