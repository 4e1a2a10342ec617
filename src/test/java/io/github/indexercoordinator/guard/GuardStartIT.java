package io.github.indexercoordinator.guard;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.time.BootClock;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/**
 * Tests that each command either starts or fails on an overloaded host. Most tests control when the launcher's threads
 * run.
 */
final class GuardStartIT {
    private static final Duration LEASE = Duration.ofMinutes(2);

    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final GuardLauncher launcher;
    private volatile Executor threads = tasks::add;

    GuardStartIT() throws CommandStartException {
        launcher = new GuardLauncher(
                GuardTools.find(),
                new RunCgroups(Optional.empty()),
                Path.of("/proc"),
                GuardedShell.CLOCK,
                task -> threads.execute(task));
    }

    @Test
    void commandStartsEvenIfItsTurnEndsBeforeItsThreadRuns() throws Exception {
        List<GuardedProcess> commands = new ArrayList<>();
        List<Runnable> starts = new ArrayList<>();
        // The launcher limits concurrent starts, so the last command waits until an earlier start's turn has timed out.
        for (int i = 0; i <= GuardLauncher.STARTS_AT_ONCE; i++) {
            commands.add(launch());
            Runnable checkFiles = nextTask();
            checkFiles.run();
            starts.add(nextTask());
        }

        threads = task -> DaemonThreads.start("guard", task);
        starts.forEach(threads::execute);

        for (GuardedProcess command : commands) {
            assertThat(command.ended().await(30, SECONDS).exitCode()).isZero();
        }
    }

    @Test
    void commandFailsIfNoThreadCanBeCreatedInItsTurn() throws Exception {
        GuardedProcess command = launch();
        threads = task -> {
            throw new OutOfMemoryError("unable to create native thread");
        };

        nextTask().run();

        assertThatThrownBy(() -> command.ended().await(30, SECONDS))
                .hasMessageContaining("unable to create native thread");
    }

    @Test
    void failureToCreateTheStartThreadIsRetryable() {
        threads = task -> {
            throw new OutOfMemoryError("unable to create native thread");
        };

        assertThat(launch().ended().cause())
                .isInstanceOfSatisfying(
                        CommandStartException.class,
                        notStarted -> assertThat(notStarted.worthRepeating()).isTrue());
    }

    @Test
    void commandIsStoppedIfAnErrorEndsTheReaderOfItsOutput() throws Exception {
        OutputLines.Receiver broken = new OutputLines.Receiver() {
            @Override
            public void accept(String line) {}

            @Override
            public void unfinished(String line) {
                throw new NoClassDefFoundError("thrown by the test");
            }
        };
        GuardedCommand command = new GuardedCommand(
                "reader",
                List.of("sh", "-c", "printf started; sleep 600"),
                Optional.empty(),
                Map.of(),
                Duration.ofSeconds(1),
                GuardedCommand.Streams.CAPTURED,
                Duration.ZERO);

        GuardedProcess process = GuardedShell.launcher()
                .launch(command, GuardedShell.in(Duration.ofMinutes(5), Duration.ofMinutes(5)), broken);

        assertThat(process.ended().await(30, SECONDS).byItself()).isFalse();
    }

    /** The starting thread may have just timed out, and then nothing else would end the run. */
    @Test
    void refusalByTheGuardEndsTheRun() throws Exception {
        GuardedRun run = runWithoutGuard(GuardedShell.CLOCK);

        assertThatThrownBy(() -> run.begin(new ByteArrayInputStream("refused\n".getBytes(US_ASCII)), line -> {}))
                .isInstanceOf(CommandStartException.class);

        assertThat(run.ended().cause()).isInstanceOf(CommandStartException.class);
    }

    @Test
    void errorWhileCleaningUpAfterADeadGuardEndsTheRunAsUnconfirmed() throws Exception {
        GuardedRun run = runWithoutGuard(() -> {
            throw new IllegalStateException("cannot read /proc");
        });

        run.begin(InputStream.nullInputStream(), line -> {});

        assertThat(run.ended().cause()).isInstanceOf(UnprovenEndException.class);
    }

    private static GuardedRun runWithoutGuard(BootClock cleanupClock) throws IOException {
        Executor newThread = task -> DaemonThreads.start("guard", task);
        return new GuardedRun(
                command(),
                GuardedShell.in(LEASE, LEASE),
                new ProcessBuilder("true").start(),
                new ControlLines(OutputStream.nullOutputStream(), newThread),
                new RunProcesses(Path.of("/proc"), "INDEXER_MARK=none", Optional.empty(), cleanupClock),
                GuardedShell.CLOCK,
                newThread);
    }

    private Runnable nextTask() throws InterruptedException {
        return requireNonNull(tasks.poll(30, SECONDS));
    }

    private GuardedProcess launch() {
        return launcher.launchInBackground(command(), GuardedShell.in(LEASE, LEASE), line -> {});
    }

    private static GuardedCommand command() {
        return new GuardedCommand(
                UUID.randomUUID().toString(),
                List.of("true"),
                Optional.empty(),
                Map.of(),
                Duration.ofSeconds(1),
                GuardedCommand.Streams.CAPTURED,
                Duration.ZERO);
    }
}
