package io.github.indexercoordinator.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("gate")
final class CommandLoopIT {
    @Test
    void workThatOutlastsTheCommandLoopPrintsNothing() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        Process command = new ProcessBuilder(
                        java, "-cp", System.getProperty("java.class.path"), LateWork.class.getName())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(command.getInputStream().readAllBytes(), UTF_8)).isEmpty();
        assertThat(command.waitFor()).isZero();
    }

    /** Simulates work that outlasts a command, such as a reconnect that is still loading its certificates. */
    static final class LateWork {
        private LateWork() {}

        public static void main(String[] args) throws InterruptedException {
            CompletableFuture<Thread> worker = new CompletableFuture<>();
            CompletableFuture<String> finish = new CompletableFuture<>();
            Thread thread;
            try (CommandLoop loop = new CommandLoop()) {
                loop.hop(() -> loop.vertx()
                        .executeBlocking(
                                () -> {
                                    worker.complete(Thread.currentThread());
                                    return finish.join();
                                },
                                false)
                        .onComplete(result -> {}));
                thread = worker.join();
            }
            finish.complete("late");
            thread.join();
        }
    }
}
