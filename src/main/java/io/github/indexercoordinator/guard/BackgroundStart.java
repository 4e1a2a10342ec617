package io.github.indexercoordinator.guard;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A command whose guard is still being started on another thread. A guard starts nothing before it has received a
 * deadline, and deadlines are sent only after {@link #admit}. If {@link #stop} is called before {@code admit}, the
 * command therefore never runs.
 */
final class BackgroundStart implements GuardedProcess {
    private final GuardedCommand command;
    private final Promise<Ending> ended = Promise.promise();
    private final Promise<Void> aboutToKillChildren = Promise.promise();

    private final Promise<RunProcessIds> processIds = Promise.promise();
    private GuardTerm term;
    private boolean stopped;
    private @Nullable GuardedRun run;

    BackgroundStart(GuardedCommand command, GuardTerm first) {
        this.command = command;
        this.term = first;
    }

    /**
     * Creates the run with the newest deadlines, and forwards all later calls to that run.
     *
     * @throws CommandStartException if this start has been stopped
     */
    synchronized GuardedRun admit(Function<GuardTerm, GuardedRun> factory) throws CommandStartException {
        if (stopped) {
            throw stoppedBeforeStart();
        }
        GuardedRun admitted = factory.apply(term);
        run = admitted;
        return admitted;
    }

    Future<RunProcessIds> processIds() {
        return processIds.future();
    }

    void started(GuardedRun process) {
        try {
            processIds.complete(process.processIds());
        } catch (RuntimeException | Error unexpected) {
            processIds.tryFail(unexpected); // The ids only speed up a takeover, so the run continues without them.
        }
        process.aboutToKillChildren().onComplete(aboutToKillChildren);
        process.ended().onComplete(ended);
    }

    void failed(Exception cause) {
        ended.tryFail(cause);
    }

    private CommandStartException stoppedBeforeStart() {
        return CommandStartException.mishap("the run was stopped before its command had started"
                + command.directory()
                        .map(directory -> "; if the start hung, check the mount of " + directory)
                        .orElse(""));
    }

    @Override
    public synchronized void extend(GuardTerm newTerm) {
        term = newTerm;
        if (run != null) {
            run.extend(newTerm);
        }
    }

    @Override
    public synchronized void stop() {
        stopped = true;
        if (run == null) {
            failed(stoppedBeforeStart());
        } else {
            run.stop();
        }
    }

    @Override
    public synchronized void signal(String name) {
        if (run == null) {
            stop();
        } else {
            run.signal(name);
        }
    }

    @Override
    public synchronized Future<Set<TcpConnection>> connections() {
        return run == null ? Future.succeededFuture(Set.of()) : run.connections();
    }

    @Override
    public Future<Void> aboutToKillChildren() {
        return aboutToKillChildren.future();
    }

    @Override
    public synchronized void killChildren() {
        if (run != null) {
            run.killChildren();
        }
    }

    @Override
    public Future<Ending> ended() {
        return ended.future();
    }
}
