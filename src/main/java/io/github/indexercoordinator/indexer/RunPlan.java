package io.github.indexercoordinator.indexer;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Chooses the commands of one run. They execute in sequence under the run's lease, each under the guard. A command can
 * send <em>reports</em> to its plan by printing lines with the {@link #CONTROL_PREFIX}.
 *
 * <p>Methods may be called, and futures may complete, on any thread. The futures never fail.
 */
public interface RunPlan {
    /** The prefix of a report. The line from this prefix on is not part of the run's output. */
    String CONTROL_PREFIX = "[indexer-coordinator-pass:";

    /**
     * A report that a command may print once it has a database session. The node then records the session at once,
     * instead of at the next heartbeat.
     */
    String CONNECTED = CONTROL_PREFIX + "connected]";

    /**
     * The prefix of a progress report, after which the command continues. Any report other than this and
     * {@link #CONNECTED} shows that the command's database statements have ended.
     */
    String RUNNING = CONTROL_PREFIX + "running";

    /** Returns the first step. */
    Future<Next> begin();

    /**
     * Returns the final program and arguments of a command, just before it starts. If plans wrap each other, only the
     * outermost one is called.
     */
    default Future<List<String>> prepare(List<String> words) {
        return Future.succeededFuture(words);
    }

    /** Receives a line of the current command's output. */
    void onOutput(String line);

    /** Returns the next step, after the command has exited by itself and all of its processes are gone. */
    Future<Next> ended(int exitCode);

    /**
     * Returns the Magento indexes that the run has changed. Called once, after all commands have exited. Unlike
     * {@link #ended}, it is also called after a stop or a timeout.
     */
    default Future<IndexChanges> indexChanges() {
        return Future.succeededFuture(IndexChanges.NONE);
    }

    /**
     * Resets the state that the last command has left because it was stopped or killed, and returns the repaired
     * Magento indexers. The run waits only briefly for the result.
     *
     * @param mayWrite must be checked just before each write; true if the run was stopped, its processes and statements
     *     have ended, and it still holds its lock
     */
    default Future<List<String>> cleanUp(Supplier<Future<Boolean>> mayWrite) {
        return Future.succeededFuture(List.of());
    }

    /**
     * Returns advice for the operator after a stop or a kill. Empty if {@link #cleanUp} has confirmed that nothing
     * needs repair.
     */
    default Optional<String> remedy() {
        return Optional.empty();
    }

    /** Called when the run has ended, with any outcome. If plans wrap each other, only the outermost one is called. */
    default void close() {}

    /** A step of the plan. */
    sealed interface Next {
        /**
         * Starts a program with its arguments after a delay, during which the lease is kept.
         *
         * @param progressSaved whether the previous command has saved its progress, so that the run may stop here for a
         *     waiting deployment
         */
        record Command(List<String> words, Duration delay, boolean progressSaved) implements Next {
            public Command {
                words = List.copyOf(words);
            }

            public Command(List<String> words, Duration delay) {
                this(words, delay, false);
            }
        }

        /**
         * Repairs the state that a killed command has left, once its database statements have ended.
         *
         * @param action performs the repair and returns the next step; its argument masks the run's secrets in a text
         * @param failure the run's result if the statements may still be running, in which case the action is not
         *     called
         */
        record Repair(Function<UnaryOperator<String>, Future<Next>> action, RunResult failure) implements Next {}

        record Done(RunResult result) implements Next {}
    }

    /** Returns a plan with one command, which succeeds if its exit code is in {@code successCodes}. */
    static RunPlan of(List<String> words, List<Integer> successCodes) {
        return new OneCommandPlan(words, successCodes);
    }

    /** Returns a plan that waits for {@code choice}, and then delegates its steps to the chosen plan. */
    static RunPlan deferred(Future<RunPlan> choice) {
        return new RunPlan() {
            @Override
            public Future<Next> begin() {
                return choice.compose(RunPlan::begin);
            }

            @Override
            public void onOutput(String line) {
                choice.result().onOutput(line);
            }

            @Override
            public Future<Next> ended(int exitCode) {
                return choice.result().ended(exitCode);
            }

            @Override
            public Future<IndexChanges> indexChanges() {
                return choice.compose(RunPlan::indexChanges);
            }
        };
    }
}
