package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.store.StoreConnections;
import java.util.List;
import java.util.stream.Stream;

/** The result of {@code status --check}, following the conventions of Nagios plugins. */
public record CheckResult(State state, String headline, List<String> details) {
    public enum State {
        OK(0),
        WARNING(1),
        CRITICAL(2),
        UNKNOWN(3);

        public final int exitCode;

        State(int exitCode) {
            this.exitCode = exitCode;
        }
    }

    public static CheckResult unknown(String reason) {
        return new CheckResult(State.UNKNOWN, reason, List.of());
    }

    public static CheckResult of(StatusReport report, Configuration configuration) {
        List<Problem> all = report.problems();
        List<Problem> problems =
                all.stream().filter(problem -> !problem.isSilenced()).toList();
        int silenced = all.size() - problems.size();
        List<String> details = all.stream()
                .map(problem -> "[" + problem.kind() + "] " + problem.summary() + " -> "
                        + ProblemsText.nextStep(problem, report.at()))
                .map(PrintableText::escaped)
                .toList();
        if (report.readFailure().isPresent()) {
            return new CheckResult(State.UNKNOWN, report.readFailure().get(), details);
        }
        if (problems.isEmpty()) {
            List<String> missing = report.fields().list("missing", String.class);
            return missing.isEmpty() || !StoreConnections.hasSharedStore(configuration)
                    ? new CheckResult(
                            State.OK, "no problems" + (silenced == 0 ? "" : " (" + silenced + " silenced)"), details)
                    : unknown("could not read the " + String.join(" and ", missing));
        }
        Problem worst = problems.get(0);
        return new CheckResult(
                worst.severity() == Problem.Severity.CRITICAL ? State.CRITICAL : State.WARNING,
                PrintableText.escaped(worst.summary())
                        + (problems.size() > 1 ? " (and " + (problems.size() - 1) + " more)" : ""),
                details);
    }

    /**
     * The lines to print. Vertical bars are replaced, because Nagios would read the text after one as performance data.
     */
    public List<String> lines() {
        return Stream.concat(Stream.of(state + ": " + headline), details.stream())
                .map(line -> Terminal.text(line).replace('|', '/'))
                .toList();
    }
}
