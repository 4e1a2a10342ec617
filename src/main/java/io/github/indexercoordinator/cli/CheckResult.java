package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.node.Servers;
import java.util.List;
import java.util.stream.Stream;

/** The result of {@code status --check}, following the conventions of Nagios plugins. */
record CheckResult(State state, String headline, List<String> details) {
    enum State {
        OK(0),
        WARNING(1),
        CRITICAL(2),
        UNKNOWN(3);

        final int exitCode;

        State(int exitCode) {
            this.exitCode = exitCode;
        }
    }

    static CheckResult unknown(String reason) {
        return new CheckResult(State.UNKNOWN, reason, List.of());
    }

    static CheckResult of(FleetStatus fleet) {
        List<Problem> problems = fleet.problems().stream()
                .filter(problem -> !problem.isSilenced())
                .toList();
        int silenced = fleet.problems().size() - problems.size();
        List<String> details = fleet.problems().stream()
                .map(problem -> "[" + problem.kind() + "] " + problem.summary() + " -> "
                        + ProblemsText.nextStep(problem, fleet.at()))
                .toList();
        if (fleet.readFailure().isPresent()) {
            return new CheckResult(State.UNKNOWN, fleet.readFailure().get(), details);
        }
        if (problems.isEmpty()) {
            List<String> missing = fleet.snapshot().missing();
            return missing.isEmpty() || !Servers.shared(fleet.snapshot().configuration())
                    ? new CheckResult(
                            State.OK, "no problems" + (silenced == 0 ? "" : " (" + silenced + " silenced)"), details)
                    : unknown("could not read the " + String.join(" and ", missing));
        }
        Problem worst = problems.get(0);
        return new CheckResult(
                worst.severity() == Problem.Severity.CRITICAL ? State.CRITICAL : State.WARNING,
                worst.summary() + (problems.size() > 1 ? " (and " + (problems.size() - 1) + " more)" : ""),
                details);
    }

    /** Nagios would read everything after a vertical bar as performance data. */
    List<String> lines() {
        return Stream.concat(Stream.of(state + ": " + headline), details.stream())
                .map(line -> Terminal.text(line).replace('|', '/'))
                .toList();
    }
}
