package io.github.indexercoordinator.indexer;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Chooses the commands of one run, which execute in sequence under its lease, each under the guard. Methods may be
 * called, and futures may complete, on any thread. The futures never fail.
 */
public interface RunPlan {
    /** Starts a report that a command prints for its plan. The rest of that line is not part of the run's output. */
    String CONTROL_PREFIX = "[indexer-coordinator-pass:";

    /** A command may print this once it has a database session, which the node otherwise finds at a heartbeat. */
    String CONNECTED = CONTROL_PREFIX + "connected]";

    /** Starts a report after which the command continues. Any other report shows that its statements have ended. */
    String RUNNING = CONTROL_PREFIX + "running";

    /** Returns the first step. */
    Future<Next> begin();

    /** Returns the words with which to start a command, just before its start. Only the outermost plan is asked. */
    default Future<List<String>> prepare(List<String> words) {
        return Future.succeededFuture(words);
    }

    /** Receives a line of the current command's output. */
    void onOutput(String line);

    /** Returns the next step, after the command has exited by itself and all of its processes are gone. */
    Future<Next> ended(int exitCode);

    /** Called once, when no command is alive any more. Unlike {@link #ended}, it also follows a stop or a timeout. */
    default Future<IndexChanges> indexChanges() {
        return Future.succeededFuture(IndexChanges.NONE);
    }

    /**
     * Resets the state that the last command has left because it was stopped or killed, and returns the repaired
     * indexers. The run waits only briefly for this.
     *
     * @param mayWrite ask it just before a write; true if the run was stopped, its processes and statements have ended,
     *     and it still holds its lock
     */
    default Future<List<String>> cleanUp(Supplier<Future<Boolean>> mayWrite) {
        return Future.succeededFuture(List.of());
    }

    /** Advice for the operator after a stop or a kill, unless {@link #cleanUp} has confirmed that nothing is left. */
    default Optional<String> remedy() {
        return Optional.empty();
    }

    /** Called on the outermost plan when the run is over, however it has ended. */
    default void close() {}

    /** A step of the plan. */
    sealed interface Next {
        /**
         * Starts a program with its arguments after a delay, during which the lease is kept.
         *
         * @param progressSaved whether the previous command has saved its progress, so that the run may yield instead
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
         * Repairs what a killed command has left, once its statements have ended, and returns the next step.
         *
         * @param action receives a function that masks the run's secrets in a text
         * @param failure the run's result if those statements may still be running
         */
        record Repair(Function<UnaryOperator<String>, Future<Next>> action, RunResult failure) implements Next {}

        record Done(RunResult result) implements Next {}
    }

    /** One command, which succeeds if it exits with one of these codes. */
    static RunPlan of(List<String> words, List<Integer> successCodes) {
        return new OneCommandPlan(words, successCodes);
    }

    /** A plan that is chosen in the background. */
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
