package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.command.ShellLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A call of a program, in a form that is equal for a job and for a crontab line that does the same work. Wrappers,
 * interpreters and redirections are left out.
 *
 * @param program its absolute path, or its name if it is on the search path and works the same in any directory
 */
public record Invocation(String program, List<String> arguments) {
    private static final Pattern VARIABLE = Pattern.compile("^~(?=/|$)|\\$(\\w+)|\\$\\{(\\w+)}");

    /** The call that does a job's work; empty if it has no command. */
    public static Optional<Invocation> of(IndexerSettings job) {
        String line = ShellLine.in(job.command())
                .orElseGet(() -> String.join(
                        " ", job.command().stream().map(CronCommand::quoted).toList()));
        List<Step> steps = Step.of(line);
        return new ServerDependence(line)
                .work()
                .map(work -> all(steps, job.directory(), job.environment()).get(steps.indexOf(work)));
    }

    /** All calls that a crontab line makes without a lock. */
    public static List<Invocation> of(Crontab.Entry entry, CronHost host) {
        Map<String, String> variables = host.variablesOf(entry);
        CronCommand command = new CronCommand(entry.command(), variables);
        return all(Step.of(command.line()), command.directory(), variables);
    }

    /** One for each step. */
    private static List<Invocation> all(List<Step> steps, String start, Map<String, String> variables) {
        List<Invocation> calls = new ArrayList<>();
        String directory = start;
        for (Step step : steps) {
            List<String> words =
                    step.words().stream().map(word -> expand(word, variables)).toList();
            if (step.path().equals("cd") && words.size() > 1) {
                directory = resolve(directory, words.get(1));
            }
            String program = words.stream().findFirst().orElse("").replaceFirst("^(/usr|/usr/local)?/s?bin/", "");
            boolean relative = words.stream()
                    .limit(1)
                    .anyMatch(word -> !word.startsWith("/") && (word.contains("/") || step.isInterpreted()));
            calls.add(new Invocation(
                    relative || step.isFramework() || program.contains("/") ? resolve(directory, program) : program,
                    words.stream().skip(1).toList()));
        }
        return calls;
    }

    private static String expand(String word, Map<String, String> variables) {
        return VARIABLE.matcher(word).replaceAll(found -> {
            String name = found.group().equals("~") ? "HOME" : found.group().replaceAll("\\W", "");
            return Matcher.quoteReplacement(variables.getOrDefault(name, "$" + name));
        });
    }

    /** Works on the text, because a line may contain characters that a {@code Path} refuses. */
    private static String resolve(String directory, String path) {
        return (path.startsWith("/") ? path : directory + "/" + path)
                .replaceAll("/(\\.?/)+", "/")
                .replaceAll("/[^/]+/\\.\\.(?=/|$)", "");
    }
}
