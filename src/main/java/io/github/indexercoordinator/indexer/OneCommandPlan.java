package io.github.indexercoordinator.indexer;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;

/** A plan with one command, which succeeds if its exit code is in {@code successCodes}. */
record OneCommandPlan(List<String> words, List<Integer> successCodes) implements RunPlan {
    @Override
    public Future<Next> begin() {
        return Future.succeededFuture(new Next.Command(words, Duration.ZERO));
    }

    @Override
    public void onOutput(String line) {
        // Only the exit code determines the result.
    }

    @Override
    public Future<Next> ended(int exitCode) {
        return Future.succeededFuture(new Next.Done(resultOf(exitCode)));
    }

    RunResult resultOf(int exitCode) {
        return RunResult.of(exitCode, successCodes);
    }
}
