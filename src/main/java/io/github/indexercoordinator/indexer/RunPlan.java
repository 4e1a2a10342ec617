package io.github.indexercoordinator.indexer;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;

/**
 * What one run has its commands do: one after the other, all under the run's lease and each under the guard. Where it is asked from and
 * where its futures complete may be any thread; they never fail.
 */
public interface RunPlan {
    /** The first thing to do. */
    Future<Next> begin();

    /** A line that the present command has printed. */
    void heard(String line);

    /** The present command has ended by itself, and nothing of it is alive. */
    Future<Next> ended(int exitCode);

    /** Called once, when no command is alive any more. Unlike {@link #ended}, it also follows a stop or a timeout. */
    default Future<IndexChanges> indexChanges() {
        return Future.succeededFuture(IndexChanges.NONE);
    }

    /** What is to be done now. */
    sealed interface Next {
        /**
         * Start a command.
         *
         * @param words program and arguments
         * @param delay how much later; the lease is kept meanwhile
         */
        record Command(List<String> words, Duration delay) implements Next {
            public Command {
                words = List.copyOf(words);
            }
        }

        /** Nothing more. */
        record Done(RunResult result) implements Next {}
    }

    /** One command, which succeeds if it exits with one of these codes. */
    static RunPlan of(List<String> words, List<Integer> successCodes) {
        return new RunPlan() {
            @Override
            public Future<Next> begin() {
                return Future.succeededFuture(new Next.Command(words, Duration.ZERO));
            }

            @Override
            public void heard(String line) {
                // The exit code says all.
            }

            @Override
            public Future<Next> ended(int exitCode) {
                return Future.succeededFuture(new Next.Done(RunResult.of(exitCode, successCodes)));
            }
        };
    }

    /** A plan that is chosen in the background. */
    static RunPlan deferred(Future<RunPlan> choice) {
        return new RunPlan() {
            @Override
            public Future<Next> begin() {
                return choice.compose(RunPlan::begin);
            }

            @Override
            public void heard(String line) {
                choice.result().heard(line);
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
