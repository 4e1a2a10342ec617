package io.github.indexercoordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedCommand;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.indexer.CommandEnvironment;
import io.github.indexercoordinator.testing.Delegate;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class HandlerLauncherTest {
    /**
     * {@code checkHost} is not forwarded, because only the command line calls it, and the command line has no handlers.
     */
    @Test
    void handlerLauncherForwardsJobsThatHaveACommand() throws Exception {
        Consumer<String> output = line -> {};
        Delegate<CommandLauncher> commands = new Delegate<>(
                CommandLauncher.class,
                new GuardedCommand(
                        "run",
                        List.of("true"),
                        Optional.empty(),
                        Map.of(),
                        Duration.ZERO,
                        GuardedCommand.Streams.CAPTURED,
                        Duration.ZERO),
                new GuardTerm(Duration.ZERO, Duration.ZERO),
                new Delegate<>(GuardedProcess.class).instance(),
                output);
        Vertx vertx = new Delegate<>(Vertx.class).instance();

        commands.assertReceivesAllExcept(
                new HandlerLauncher(vertx, Map.of(), commands.instance(), () -> Duration.ZERO), "checkHost");
    }

    @Test
    void errorBeforeAHandlerStartsIsRetryable() {
        Vertx vertx = Vertx.vertx();
        try {
            HandlerLauncher launcher = new HandlerLauncher(
                    vertx, Map.of("report", context -> Future.succeededFuture()), new ScriptedLauncher(), () -> {
                        throw new OutOfMemoryError("no memory");
                    });
            GuardedCommand command = new GuardedCommand(
                    "run",
                    List.of(),
                    Optional.empty(),
                    Map.of(CommandEnvironment.JOB, "report"),
                    Duration.ZERO,
                    GuardedCommand.Streams.CAPTURED,
                    Duration.ZERO);

            assertThatThrownBy(() -> launcher.launch(command, new GuardTerm(Duration.ZERO, Duration.ZERO), line -> {}))
                    .hasMessageContaining("no memory")
                    .isInstanceOfSatisfying(
                            CommandStartException.class,
                            notStarted ->
                                    assertThat(notStarted.worthRepeating()).isTrue());
            assertThat(launcher.isRunning("report")).isFalse();
        } finally {
            vertx.close().await();
        }
    }
}
