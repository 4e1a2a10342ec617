package io.github.indexercoordinator.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Removes steps from a plan for as long as it still has a given finding. */
final class Shrinker {
    /** Removing a step also shifts the network's delays. Other timings often bring the finding back. */
    private static final int TIMINGS = 4;

    private Shrinker() {}

    static Plan shrink(Plan plan, String finding) {
        Plan smallest = plan;
        for (int chunk = plan.steps().size() / 2; chunk > 1; chunk /= 2) {
            smallest = removeChunks(smallest, chunk, finding);
        }
        while (true) {
            Plan smaller = removeChunks(smallest, 1, finding);
            if (smaller.equals(smallest)) {
                return smallest;
            }
            smallest = smaller;
        }
    }

    private static Plan removeChunks(Plan plan, int chunk, String finding) {
        Plan smallest = plan;
        for (int end = plan.steps().size(); end > 0; end -= chunk) {
            List<Step> fewer = new ArrayList<>(smallest.steps());
            fewer.subList(Math.max(0, end - chunk), end).clear();
            smallest = reproduce(smallest, fewer, finding).orElse(smallest);
        }
        return smallest;
    }

    private static Optional<Plan> reproduce(Plan plan, List<Step> steps, String finding) {
        return IntStream.range(0, TIMINGS)
                .mapToObj(next -> plan.with(steps, plan.timing() + next))
                .filter(candidate -> candidate.run().of(finding) > 0)
                .findFirst();
    }
}
