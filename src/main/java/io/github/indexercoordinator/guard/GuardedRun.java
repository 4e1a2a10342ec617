package io.github.indexercoordinator.guard;

import io.github.indexercoordinator.config.host.Timeouts;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JVM's side of one command that runs under a guard. The guard normally reports that all of the run's processes
 * have exited. If that report is overdue, or the guard exits without it, this class kills the remaining processes and
 * verifies their exit itself.
 */
final class GuardedRun implements GuardedProcess {
    /** Starting a process can take seconds on an overloaded server. */
    static final Duration START_LIMIT = Duration.ofSeconds(30);

    /** How long to wait for the guard or for output before taking the next step. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);

    /**
     * How long after {@code killGrace} the guard may take to report the end, if the lease lasts that long. This is
     * generous, because many guards may be searching for processes at the same time.
     */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    /** Limits the wait for output that keeps arriving after the command's processes have exited. */
    private static final int MAX_OUTPUT_WAITS = 30;

    private static final Logger log = LoggerFactory.getLogger(GuardedRun.class);

    private final GuardedCommand command;
    private final Process guard;
    private final RunProcesses processes;
    private final BootClock clock;
    private final Executor threads;
    private final ControlLines control;
    private final CompletableFuture<String> firstStatus = new CompletableFuture<>();
    private final CompletableFuture<Void> outputRead = new CompletableFuture<>();
    private final AtomicBoolean lineDelivered = new AtomicBoolean();
    /** Set by the first thread that takes charge of ending the run, so that only one does. */
    private final AtomicBoolean concluding = new AtomicBoolean();

    private final Promise<Ending> ended = Promise.promise();
    private final Promise<Void> aboutToKillChildren = Promise.promise();
    private final AtomicBoolean checkingGuard = new AtomicBoolean();
    private final Set<CompletableFuture<Boolean>> timers = ConcurrentHashMap.newKeySet();
    private GuardTerm term;
    private volatile boolean stopped;
    private volatile boolean signalled;
    private volatile @Nullable OutputCopy copy;
    /** The command's result, which the guard reports before it searches for remaining processes. */
    private volatile @Nullable Ending reportedExit;

    private volatile List<String> killedPrograms = List.of();

    GuardedRun(
            GuardedCommand command,
            GuardTerm first,
            Process guard,
            ControlLines control,
            RunProcesses processes,
            BootClock clock,
            Executor threads) {
        this.command = command;
        this.term = first;
        this.guard = guard;
        this.control = control;
        this.processes = processes;
        this.clock = clock;
        this.threads = threads;
    }

    /**
     * Sends the guard its first deadlines, and waits until it has started the command.
     *
     * @throws CommandStartException if the command was not started, and no process of the run is left
     */
    void begin(InputStream words, Consumer<String> output) throws CommandStartException {
        ended.future().onComplete(over -> cancelTimers());
        if (command.streams() == GuardedCommand.Streams.COPIED) {
            OutputCopy started = new OutputCopy(guard, OutputLines.Receiver.of(output));
            copy = started;
            var unused = started.start(threads).thenRun(() -> outputRead.complete(null));
        }
        sendDeadlines();
        threads.execute(() -> readStatus(words));
        if (command.streams() == GuardedCommand.Streams.CAPTURED) {
            threads.execute(() -> readOutput(output));
        } else if (copy == null) {
            outputRead.complete(null);
        }
        killIfOverdue();
        awaitStart();
    }

    @Override
    public synchronized void extend(GuardTerm newTerm) {
        term = stopped ? new GuardTerm(term.stopAt(), newTerm.killBy()) : newTerm;
        control.until(term);
        if (checkingGuard.compareAndSet(false, true)) {
            threads.execute(this::continueStoppedGuard);
        }
    }

    /**
     * Resumes a guard that a signal has suspended. Such a guard would never report the command's exit, and the lease
     * would be renewed until the job's timeout.
     */
    private void continueStoppedGuard() {
        try {
            if (guard.isAlive() && processes.isStopped(guard.pid())) {
                boolean continued = GuardTools.works(List.of("/bin/sh", "-c"), List.of("kill -CONT " + guard.pid()));
                log.warn(
                        "the guard of run {} was stopped by a signal; {}",
                        command.runId(),
                        continued ? "resumed it" : "cannot resume it");
            }
        } finally {
            checkingGuard.set(false);
        }
    }

    @Override
    public Future<Void> aboutToKillChildren() {
        return aboutToKillChildren.future();
    }

    @Override
    public void killChildren() {
        control.proceed();
    }

    @Override
    public synchronized void stop() {
        if (!stopped) {
            stopped = true;
            term = new GuardTerm(clock.now(), term.killBy());
            control.stop(term);
            killIfOverdue();
            after(RESPONSE_TIMEOUT, this::repeatStop);
        }
    }

    @Override
    public void signal(String name) {
        signalled = true;
        control.signal(name);
    }

    @Override
    public Future<Set<TcpConnection>> connections() {
        return Future.fromCompletionStage(CompletableFuture.supplyAsync(processes::connections, threads));
    }

    RunProcessIds processIds() {
        return processes.ids(command.runId(), guard);
    }

    @Override
    public Future<Ending> ended() {
        return ended.future();
    }

    /** Reads the guard's status lines until the guard exits. The header of {@code guard.sh} defines them. */
    private void readStatus(InputStream stream) {
        try (BufferedReader words = new BufferedReader(new InputStreamReader(stream, StandardCharsets.US_ASCII))) {
            for (String line = words.readLine(); line != null; line = words.readLine()) {
                onStatus(line.split(" "));
            }
        } catch (IOException | NumberFormatException e) {
            log.warn("cannot read the guard's status", e);
        } finally {
            endWithoutGuard(); // Also after an Error, or the run would never end.
        }
    }

    private void onStatus(String[] words) {
        if (words[0].equals("started")) {
            processes.addSession(Long.parseLong(words[1])); // The command's process id is also its session id.
            firstStatus.complete("started");
        } else if (words[0].equals("refused")) {
            concluding.set(true);
            ended.tryFail(refusal()); // awaitStart also reports a refusal, but it may have just timed out.
            firstStatus.complete("refused");
        } else if (words[0].equals("lingering")) {
            aboutToKillChildren.tryComplete();
        } else if (words[0].equals("killed")) {
            killedPrograms = List.of(words).subList(1, words.length);
        } else if (words[0].equals("exited")) {
            reportedExit = Ending.read(words);
        } else if (words[0].equals("empty")) {
            onProcessesExited(Ending.read(words));
        }
    }

    /** Handles the guard's report that all of the run's processes have exited. */
    private void onProcessesExited(Ending ending) {
        if (concluding.compareAndSet(false, true)) {
            // To a guard that was late, processes that the node has killed seem to have ended by themselves.
            boolean byItself = ending.byItself() && !processes.hasKilled();
            endAfterOutput(new Ending(ending.exitCode(), byItself, ending.killedChildren()));
        }
    }

    private void endAfterOutput(Ending ending) {
        OutputCopy copying = copy;
        try {
            if (copying == null) {
                awaitOutput();
            } else {
                awaitCopy(copying, ending);
                copying.finish();
            }
        } finally {
            boolean cut = !outputRead.isDone();
            ended.tryComplete(
                    new Ending(ending.exitCode(), ending.byItself(), ending.killedChildren(), cut, killedPrograms));
        }
    }

    /**
     * Waits until the output has been copied, because the next run may depend on it. The wait ends early if the run is
     * stopped or signalled, or if the copy makes no progress.
     */
    private void awaitCopy(OutputCopy copying, Ending ending) {
        if (ending.exitCode() == 0) {
            signalled = false; // The command has handled the signal, and has completed its work.
        }
        do {
            awaitOutput();
        } while (!outputRead.isDone() && copying.isActive() && ending.byItself() && !stopped && !signalled);
    }

    /**
     * Kills the guard and the run's remaining processes, and ends the run, unless the guard has already sent its final
     * status.
     */
    private void endWithoutGuard() {
        if (concluding.compareAndSet(false, true)) {
            try {
                Optional<Ending> completed = resultIfComplete();
                processes
                        .killAndWait(guard, command.runId(), killBy())
                        .map(killed -> completed.orElse(killed))
                        .onSuccess(this::endAfterOutput)
                        .onFailure(ended::tryFail);
            } catch (RuntimeException | Error unexpected) {
                ended.tryFail(new UnprovenEndException("cannot search for the run's processes: " + unexpected));
            }
        }
        firstStatus.complete("gone");
    }

    /**
     * The result that the guard has reported. Empty if the node has killed processes of the run or still has to,
     * because their work may be incomplete.
     */
    private Optional<Ending> resultIfComplete() {
        if (reportedExit == null || processes.hasKilled() || !processes.areGone()) {
            return Optional.empty();
        }
        return Optional.ofNullable(reportedExit);
    }

    private void readOutput(Consumer<String> output) {
        try {
            deliverLines(output);
        } catch (RuntimeException | Error unexpected) {
            stop(); // Without a reader, the command would block on its output.
            log.error("cannot read the output of run {}, so it is stopped", command.runId(), unexpected);
        } finally {
            outputRead.complete(null);
            sendDeadlines();
        }
    }

    private void deliverLines(Consumer<String> output) {
        OutputLines.Receiver receiver = OutputLines.Receiver.of(output);
        new OutputLines(new OutputLines.Receiver() {
                    @Override
                    public void accept(String line) {
                        if (!ended.future().isComplete()) {
                            receiver.accept(line);
                            lineDelivered.set(true);
                        }
                    }

                    @Override
                    public void unfinished(String line) {
                        if (!ended.future().isComplete()) {
                            receiver.unfinished(line);
                        }
                    }

                    @Override
                    public int maskableLength(String unfinished) {
                        return receiver.maskableLength(unfinished);
                    }
                })
                .drain(guard.getErrorStream());
    }

    /** Repeats the stop request until the run ends, because a shell can lose a line if its read times out partway. */
    private void repeatStop() {
        if (!concluding.get()) {
            sendDeadlines();
            after(RESPONSE_TIMEOUT, this::repeatStop);
        }
    }

    /** Sends the current deadlines. Any line also makes the guard check at once whether the command has exited. */
    private synchronized void sendDeadlines() {
        control.until(term);
    }

    private void awaitStart() throws CommandStartException {
        Duration limit =
                Collections.min(List.of(START_LIMIT, stopAt().minus(clock.now()).plus(RESPONSE_TIMEOUT)));
        String status = "";
        try {
            status = firstStatus.get(Math.max(0, limit.toMillis()), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            endWithoutGuard();
        } catch (ExecutionException | TimeoutException e) {
            endWithoutGuard();
        }
        if (status.equals("refused")) {
            throw refusal();
        }
        if (status.isEmpty() && limit.equals(START_LIMIT) && ended.future().succeeded()) {
            // The message names the mount, because a shell accesses its working directory when it starts.
            throw new CommandStartException("the guard did not start within " + limit.toSeconds() + " s; check the load"
                    + command.directory()
                            .map(directory -> ", and the mount of " + directory)
                            .orElse(""));
        }
        if (!status.equals("started") && ended.future().succeeded()) {
            throw CommandStartException.mishap("the guard of run " + command.runId() + " did not start its command");
        }
    }

    private CommandStartException refusal() {
        return CommandStartException.mishap(
                "run " + command.runId() + " was not started: its lease was about to expire");
    }

    private synchronized Duration stopAt() {
        return term.stopAt();
    }

    private synchronized Duration killBy() {
        return term.killBy();
    }

    /** The time by which the guard must have sent its final status. The node then kills the processes itself. */
    private synchronized Duration giveUpAt() {
        Duration stopping = term.stopAt().plus(command.killGrace()).plus(STOP_TIMEOUT);
        Duration killing = term.killBy().minus(ControlLines.KILL_LEAD_TIME.dividedBy(2));
        return stopping.compareTo(killing) < 0 ? stopping : killing;
    }

    private void killIfOverdue() {
        if (concluding.get()) {
            return;
        }
        Duration left = giveUpAt().minus(clock.now());
        if (left.isNegative() || left.isZero()) {
            processes.kill();
            after(RESPONSE_TIMEOUT, this::endWithoutGuard);
        } else {
            after(left, this::killIfOverdue);
        }
    }

    /**
     * Schedules a task. The timer is cancelled when the run ends, because it would otherwise keep the run in memory
     * until the end of the lease.
     */
    private void after(Duration delay, Runnable task) {
        CompletableFuture<Boolean> timer = new CompletableFuture<>();
        timers.add(timer);
        var unused = Timeouts.complete(timer, true, delay.plusMillis(1)).thenAccept(due -> {
            timers.removeIf(CompletableFuture::isDone);
            if (due) {
                threads.execute(task);
            }
        });
        if (ended.future().isComplete()) {
            cancelTimers();
        }
    }

    private void cancelTimers() {
        timers.forEach(timer -> timer.complete(false));
    }

    /**
     * Waits for the end of the output while lines keep arriving, up to {@link #MAX_OUTPUT_WAITS} times. A busy node can
     * need seconds to read what is left in the pipe.
     */
    private void awaitOutput() {
        for (int waits = 0; waits < MAX_OUTPUT_WAITS; waits++) {
            lineDelivered.set(false);
            try {
                outputRead.get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                return;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            } catch (ExecutionException | TimeoutException e) {
                if (!lineDelivered.get()) {
                    return; // A process that escaped with the output open must not hold up the end of the run.
                }
            }
        }
    }
}
