package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.simulation.World;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;

/** A fake command, and the record of what it actually did. Like a guarded command, it stops when its lease expires. */
final class Work implements GuardedProcess {
    static final long NEVER = Long.MAX_VALUE / 2;

    final Kind kind;
    /** The jobs whose locks or groups the command holds. */
    final List<String> jobs;

    final List<String> locks;
    final Host host;
    final String token;
    final long startedAt;
    long endedAt = NEVER;
    /** When the node recorded the result and released the lock. */
    long releasedAt = NEVER;
    /** When an operator revoked or cancelled the run. */
    long stoppedByOperatorAt = NEVER;

    Outcome outcome = Outcome.RUNNING;
    /** Whether this is an interrupted at-most-once run or an interrupted {@code exec --slot}. */
    boolean abandoned;

    /** Whether the command was signalled to stop. It then counts as interrupted, even if it still exits normally. */
    boolean signalled;

    /** The slot of an {@code exec --slot}; otherwise empty. */
    String slotId = "";

    /** The trigger id in the run's {@code lock-won} event, or empty. */
    String triggerId = "";

    /** The jobs that were missing from the node's configuration when the command started. */
    List<String> unknownJobs = List.of();

    private final World world;
    private final Promise<Ending> ending = Promise.promise();
    private final Promise<Void> exit = Promise.promise();
    private GuardTerm term;

    enum Kind {
        /** A node runs the job's own command. */
        RUN,
        EXEC_OF_ONE_JOB,
        /** An {@code exec} of several jobs, or of a group. */
        EXEC_OF_SEVERAL,
        /** {@code exec --all}. */
        DEPLOYMENT
    }

    enum Outcome {
        RUNNING,
        SUCCEEDED,
        FAILED,
        KILLED
    }

    Work(World world, Kind kind, List<String> jobs, List<String> locks, Host host, String token, GuardTerm first) {
        this.world = world;
        this.kind = kind;
        this.jobs = jobs;
        this.locks = locks;
        this.host = host;
        this.token = token;
        term = first;
        startedAt = world.now();
        world.trace("START %s", this);
        guard();
    }

    boolean isRunOf(String job) {
        return kind == Kind.RUN && jobs.contains(job);
    }

    /** Whether the command's outcome counts as a result of the given job. */
    boolean countsFor(String job) {
        return (kind == Kind.RUN || kind == Kind.EXEC_OF_ONE_JOB) && jobs.contains(job);
    }

    boolean isRunning() {
        return outcome == Outcome.RUNNING;
    }

    boolean completed() {
        return outcome == Outcome.SUCCEEDED || outcome == Outcome.FAILED;
    }

    boolean stoppedByOperator() {
        return stoppedByOperatorAt != NEVER;
    }

    /** Runs an action when the command exits, whether or not its host is still alive. */
    void onExit(Runnable action) {
        exit.future().onSuccess(exited -> action.run());
    }

    void endAfter(long time, Outcome result) {
        world.after(time, () -> end(result));
    }

    private void end(Outcome result) {
        if (isRunning()) {
            outcome = result;
            endedAt = world.now();
            world.trace("END %s: %s", this, result);
            exit.complete();
            int code = result == Outcome.KILLED ? 143 : result == Outcome.FAILED ? 1 : 0;
            host.after(0, () -> ending.complete(new Ending(code, completed())));
        }
    }

    private void guard() {
        long stopAt = term.stopAt().toNanos() / 1000;
        if (world.now() >= stopAt) {
            stop();
        } else if (isRunning()) {
            world.at(stopAt, this::guard);
        }
    }

    @Override
    public void extend(GuardTerm later) {
        term = later;
    }

    @Override
    public void stop() {
        signalled |= isRunning();
        endAfter(world.upTo(500 * MS), Outcome.KILLED);
    }

    @Override
    public void signal(String name) {
        stop();
    }

    @Override
    public Future<Ending> ended() {
        return ending.future();
    }

    @Override
    public String toString() {
        return kind + " " + jobs + " " + token;
    }
}
