package io.github.indexercoordinator;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedCommand;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.HandlerHost;
import io.github.indexercoordinator.indexer.CommandEnvironment;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Calls the handler of a job that has no command, and passes all other jobs to the launcher for commands. */
final class HandlerLauncher implements HandlerHost {
    private final Vertx vertx;
    private final Map<String, JobHandler> handlers;
    private final CommandLauncher commands;
    private final Set<String> jobs;
    private final BootClock clock;
    private final Map<String, HandlerRun> running = new ConcurrentHashMap<>();

    // Only a BlockingJob reuses contexts and threads. Each run of a JobHandler gets a new thread.
    private final Map<String, ContextInternal> blockingContexts = new ConcurrentHashMap<>();
    private final Executor blockingThreads = DaemonThreads.pool("handler");

    HandlerLauncher(Vertx vertx, Map<String, JobHandler> handlers, CommandLauncher commands, BootClock clock) {
        this.vertx = vertx;
        this.handlers = Map.copyOf(handlers);
        this.commands = commands;
        this.clock = clock;
        jobs = Set.copyOf(handlers.keySet());
    }

    @Override
    public Set<String> jobs() {
        return jobs;
    }

    @Override
    public Set<String> availableJobs() {
        Set<String> available = new HashSet<>(jobs());
        running.forEach((job, run) -> {
            if (run.ended().failed()) {
                available.remove(job);
            }
        });
        return available;
    }

    @Override
    public boolean isRunning(String job) {
        return running.containsKey(job);
    }

    @Override
    public GuardedProcess launchInBackground(GuardedCommand command, GuardTerm first, Consumer<String> output)
            throws CommandStartException {
        return command.command().isEmpty()
                ? launch(command, first, output)
                : commands.launchInBackground(command, first, output);
    }

    @Override
    public GuardedProcess launch(GuardedCommand command, GuardTerm first, Consumer<String> output)
            throws CommandStartException {
        if (!command.command().isEmpty()) {
            return commands.launch(command, first, output);
        }
        String job = requireNonNull(command.environment().get(CommandEnvironment.JOB));
        try {
            return startHandler(job, command, first, output);
            // For example, no thread could be created. The handler was not called, so the lock can be released.
        } catch (Error beforeTheCall) {
            running.remove(job);
            throw CommandStartException.mishap("run " + command.runId() + " was not started: " + beforeTheCall);
        }
    }

    private HandlerRun startHandler(String job, GuardedCommand command, GuardTerm first, Consumer<String> output)
            throws CommandStartException {
        JobHandler handler = requireNonNull(handlers.get(job));

        ContextInternal callbacks = handler instanceof InterruptingHandler blocking
                ? blockingContexts.computeIfAbsent(job, name -> workerContext(blocking.job()))
                : workerContext(handler);
        HandlerRun run = new HandlerRun(command, first, output, clock, callbacks::dispatch);
        if (!run.holdsLease()) {
            throw CommandStartException.mishap(
                    "run " + run.runId() + " was not started: its lease was about to expire");
        }
        Executor thread = handler instanceof InterruptingHandler
                ? task -> blockingThreads.execute(() -> callbacks.dispatch(task))
                : run::onNewThread;
        running.put(job, run);
        thread.execute(() -> call(handler, run).onComplete(result -> {
            running.remove(job);
            run.completed(result);
        }));
        return run;
    }

    /**
     * Creates a worker context for a job's code. Without it, the code's callbacks would run on the event loops that
     * carry the heartbeats.
     */
    private ContextInternal workerContext(Object code) {
        return ((VertxInternal) vertx)
                .contextBuilder()
                .withThreadingModel(ThreadingModel.WORKER)
                .withClassLoader(code.getClass().getClassLoader())
                .build();
    }

    private static Future<?> call(JobHandler handler, JobContext context) {
        try {
            return requireNonNull(handler.run(context), "the handler returned null instead of a Future");
        } catch (Throwable thrown) { // Future.await also throws checked exceptions.
            return Future.failedFuture(thrown);
        }
    }

    @Override
    public List<String> recipe(GuardedCommand command) {
        return commands.recipe(command);
    }
}
