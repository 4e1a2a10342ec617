package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.indexer.RunPlan;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Records which changelog rows a reindex is going to cover, just before its first command. The result of that step is
 * ignored: without the record, the next view update merely repeats those rows.
 */
final class CheckpointPlan implements RunPlan {
    private final List<String> checkpoint;
    private final RunPlan reindex;
    /** The first command of the reindex. Present while the checkpoint is being recorded. */
    private volatile Optional<Next> waiting = Optional.empty();

    CheckpointPlan(List<String> checkpoint, RunPlan reindex) {
        this.checkpoint = List.copyOf(checkpoint);
        this.reindex = reindex;
    }

    @Override
    public Future<Next> begin() {
        // The reindex begins first, because it resets the states that a killed run has left.
        return reindex.begin().map(first -> {
            if (first instanceof Next.Command command) {
                waiting = Optional.of(new Next.Command(command.words(), Duration.ZERO));
                return new Next.Command(checkpoint, command.delay());
            }
            return first;
        });
    }

    @Override
    public void onOutput(String line) {
        if (waiting.isEmpty()) {
            reindex.onOutput(line);
        }
    }

    @Override
    public Future<Next> ended(int exitCode) {
        Optional<Next> first = waiting;
        waiting = Optional.empty();
        return first.map(Future::succeededFuture).orElseGet(() -> reindex.ended(exitCode));
    }
}
