package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.command.ShellLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A call of a program, in a form that is equal for a job and for a crontab line that does the same work. Wrappers,
 * interpreters, redirections and options such as {@code --quiet} are left out.
 *
 * @param program its absolute path, or its name if it is on the search path and works the same in any directory
 */
public record Invocation(String program, List<String> arguments) {
    private static final String VERBOSITY = "-q|-v+|--quiet|--verbose|--no-interaction|--no-ansi";

    /** The call that does a job's work; empty if it has no command. */
    public static Optional<Invocation> of(IndexerSettings job) {
        String line = ShellLine.in(job.command())
                .orElseGet(() -> String.join(
                        " ", job.command().stream().map(CronCommand::quoted).toList()));
        String expanded = CronCommand.expand(line, job.environment());
        List<Step> steps = Step.of(expanded);
        return new ServerDependence(expanded)
                .work()
                .map(work -> all(steps, job.directory(), job.environment()).get(steps.indexOf(work)));
    }

    /** All calls that a crontab line makes without a lock. */
    public static List<Invocation> of(Crontab.Entry entry, CronHost host) {
        Map<String, String> variables = host.variablesOf(entry);
        CronCommand command = new CronCommand(entry.command(), variables);
        return all(Step.of(command.expandedLine()), command.directory(), variables);
    }

    /** One for each step. */
    private static List<Invocation> all(List<Step> steps, String start, Map<String, String> variables) {
        List<Invocation> calls = new ArrayList<>();
        String directory = start;
        for (Step step : steps) {
            List<String> words = step.words().stream()
                    .map(word -> CronCommand.expand(word, variables))
                    .toList();
            if (step.path().equals("cd") && words.size() > 1) {
                directory = resolve(directory, words.get(1));
            }
            String program = words.stream().findFirst().orElse("").replaceFirst("^(/usr|/usr/local)?/s?bin/", "");
            boolean inDirectory = program.contains("/")
                    || step.isFramework()
                    || (step.isInterpreted() && !step.path().startsWith("/"))
                    || (Programs.isSystemTool(step) && words.stream().skip(1).noneMatch(word -> word.startsWith("/")));
            calls.add(new Invocation(
                    inDirectory ? resolve(directory, program) : program,
                    words.stream()
                            .skip(1)
                            .filter(word -> !word.matches(VERBOSITY))
                            .toList()));
        }
        return calls;
    }

    /** Works on the text, because a line may contain characters that a {@code Path} refuses. */
    private static String resolve(String directory, String path) {
        return (path.startsWith("/") ? path : directory + "/" + path)
                .replaceAll("/(\\.?/)+", "/")
                .replaceAll("/[^/]+/\\.\\.(?=/|$)", "");
    }
}
