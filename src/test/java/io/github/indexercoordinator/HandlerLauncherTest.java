package io.github.indexercoordinator;

import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedCommand;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.testing.Delegate;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class HandlerLauncherTest {
    /** Only the command line calls {@code checkHost}, and it has no handlers. */
    @Test
    void forwardsJobsThatHaveACommand() throws Exception {
        Consumer<String> output = line -> {};
        Delegate<CommandLauncher> commands = new Delegate<>(
                CommandLauncher.class,
                new GuardedCommand(
                        "run",
                        List.of("true"),
                        Optional.empty(),
                        Map.of(),
                        Duration.ZERO,
                        GuardedCommand.Streams.CAPTURED),
                new GuardTerm(Duration.ZERO, Duration.ZERO),
                new Delegate<>(GuardedProcess.class).instance(),
                output);
        Vertx vertx = new Delegate<>(Vertx.class).instance();

        commands.assertReceivesAllExcept(
                new HandlerLauncher(vertx, Map.of(), commands.instance(), () -> Duration.ZERO), "checkHost");
    }
}
