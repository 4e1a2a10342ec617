package io.github.indexercoordinator;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.config.host.Timeouts;
import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedCommand;
import io.github.indexercoordinator.guard.HandlerProcess;
import io.github.indexercoordinator.guard.OutputLines;
import io.github.indexercoordinator.guard.UnprovenEndException;
import io.github.indexercoordinator.indexer.CommandEnvironment;
import io.github.indexercoordinator.indexer.HandlerOutput;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One call of a handler. The node controls it as a {@link HandlerProcess}, and the handler uses it as its
 * {@link JobContext}. The node calls from a thread that renews leases, so its calls never run or wait for the handler's
 * code. Thread-safe.
 */
final class HandlerRun implements HandlerProcess, JobContext {
    private static final Logger LOG = LoggerFactory.getLogger(HandlerRun.class);

    private final GuardedCommand command;
    private final BootClock clock;
    private final OutputLines output;
    private final Consumer<Throwable> failures;
    private final Executor callbacks;
    private final Promise<Void> stopRequested = Promise.promise();
    private final Promise<Ending> ended = Promise.promise();
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final AtomicBoolean lost = new AtomicBoolean();

    /** Set when the run completes or is abandoned, whichever happens first. */
    private final AtomicBoolean finished = new AtomicBoolean();

    private volatile GuardTerm term;

    /**
     * Creates a run without calling its handler.
     *
     * @param callbacks runs a task on the calling thread, within the handler's Vert.x context
     */
    HandlerRun(GuardedCommand command, GuardTerm first, Consumer<String> output, BootClock clock, Executor callbacks) {
        this.callbacks = callbacks;
        this.command = command;
        this.term = first;
        this.output = new OutputLines(output);
        failures = output instanceof HandlerOutput receiver ? receiver::failed : failure -> {};
        this.clock = clock;
    }

    @Override
    public String job() {
        return variable(CommandEnvironment.JOB);
    }

    @Override
    public String runId() {
        return command.runId();
    }

    @Override
    public long fencingToken() {
        return Long.parseLong(variable(CommandEnvironment.FENCE));
    }

    @Override
    public int attempt() {
        return Integer.parseInt(variable(CommandEnvironment.ATTEMPT));
    }

    private String variable(String name) {
        return requireNonNull(command.environment().get(name));
    }

    @Override
    public void log(String line) {
        synchronized (output) {
            if (!finished.get()) {
                output.print(line);
            }
        }
    }

    @Override
    public Future<Void> stopRequested() {
        return stopRequested.future();
    }

    @Override
    public boolean holdsLease() {
        if (!finished.get() && clock.now().compareTo(term.stopAt()) >= 0) {
            leaseLost();
        }
        return !lost.get() && !finished.get();
    }

    @Override
    public void extend(GuardTerm next) {
        term = next;
    }

    @Override
    public void stop() {
        if (!finished.get() && !stopping.getAndSet(true)) {
            onNewThread(stopRequested::complete);
        }
    }

    /** Only {@code exec} forwards signals, and it never runs a handler. */
    @Override
    public void signal(String name) {
        stop();
    }

    @Override
    public void leaseLost() {
        if (!lost.getAndSet(true)) {
            stop();
            abandonAfterGrace();
        }
    }

    @Override
    public void abandonAfterGrace() {
        CompletableFuture<Boolean> graceIsOver = new CompletableFuture<>();
        ended.future().onComplete(result -> graceIsOver.complete(false));
        var unused = Timeouts.complete(graceIsOver, true, command.killGrace()).thenAccept(isOver -> {
            if (isOver) {
                onNewThread(this::abandon);
            }
        });
    }

    private void abandon() {
        if (!finished.getAndSet(true)) {
            ended.fail(new UnprovenEndException("its future did not complete within killGrace"));
        }
    }

    @Override
    public Future<Ending> ended() {
        return ended.future();
    }

    /** Ends the run with the result of the handler's future. */
    void completed(AsyncResult<?> result) {
        // A handler that returns early because it has lost its lease has not done its work.
        boolean byItself = holdsLease() && !stopping.get();
        try {
            if (result.failed()) {
                failures.accept(result.cause());
                log(stackTrace(result.cause()));
            }
        } finally {
            if (finished.getAndSet(true)) {
                LogLine.at(LOG, Level.WARN)
                        .addKeyValue("indexer", job())
                        .addKeyValue("run", runId())
                        .log("the handler of an abandoned run has completed; this node can run the job again");
            } else {
                ended.complete(new Ending(result.succeeded() ? 0 : 1, byItself));
            }
        }
    }

    private static String stackTrace(Throwable failure) {
        StringWriter text = new StringWriter();
        failure.printStackTrace(new PrintWriter(text));
        return text.toString();
    }

    /** Uses a daemon thread, so that a handler that never returns does not keep the JVM alive. */
    void onNewThread(Runnable task) {
        DaemonThreads.start("handler-" + job(), () -> callbacks.execute(task));
    }
}
