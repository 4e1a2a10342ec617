package io.github.indexercoordinator.config.crontab;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Finds signs that a crontab line's effect depends on the server that runs it: a condition, a system tool or a local
 * lock.
 */
final class ServerDependence {
    private final List<Step> steps;
    private final Conditions conditions;

    ServerDependence(String line) {
        steps = Step.of(line);
        conditions = new Conditions(steps);
    }

    Conditions conditions() {
        return conditions;
    }

    /**
     * Whether the line starts a system tool or a watchdog, or runs no application at all, as in {@code echo > FILE}.
     */
    boolean mayMaintainServer() {
        List<Step> programs = IntStream.range(0, steps.size())
                .filter(at -> Programs.isWork(steps.get(at)))
                .filter(at -> !Programs.isSystemTool(steps.get(at))
                        || !isFilter(at)
                        || steps.get(at).name().equals("xargs"))
                .mapToObj(steps::get)
                .toList();
        return programs.isEmpty()
                || programs.stream()
                        .anyMatch(step -> Programs.isSystemTool(step) || Programs.isNamedAsMaintenance(step));
    }

    Optional<String> lockTool() {
        return steps.stream().flatMap(step -> Programs.lockTool(step).stream()).findFirst();
    }

    /**
     * The step that does the line's main work: the first that is not a test, a preparation or an error handler. A step
     * that runs neither a system tool nor a database or HTTP client is preferred.
     */
    Optional<Step> work() {
        List<Step> programs = IntStream.range(0, steps.size())
                .filter(at ->
                        Programs.isWork(steps.get(at)) && !conditions.isPartOfTest(at) && !conditions.handlesError(at))
                .mapToObj(steps::get)
                .toList();
        return programs.stream()
                .filter(step -> !Programs.isSystemTool(step) && !Programs.isClient(step))
                .findFirst()
                .or(() -> programs.stream().findFirst());
    }

    /** Whether the step reads from a pipe, as {@code gzip} does in {@code dump | gzip}. */
    private boolean isFilter(int at) {
        return at > 0 && steps.get(at - 1).feedsPipe();
    }
}
