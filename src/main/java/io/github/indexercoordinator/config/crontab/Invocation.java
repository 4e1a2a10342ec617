package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.command.ShellLine;
import io.github.indexercoordinator.config.host.FileAccess;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A call of a program, in a form that is equal for a job and for a crontab line that does the same work. Wrappers,
 * interpreters, redirections and options such as {@code --quiet} are left out. Symbolic links are resolved.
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

    /** All calls in a crontab line, except for the commands that it runs under the coordinator's {@code exec}. */
    public static List<Invocation> of(Crontab.Entry entry, CronHost host) {
        Map<String, String> variables = host.variablesOf(entry);
        CronCommand command = new CronCommand(entry.command(), variables);
        return all(Step.of(command.expandedLine()), command.directory(), variables);
    }

    /** Returns one invocation for each step. */
    static List<Invocation> all(List<Step> steps, String start, Map<String, String> variables) {
        List<Invocation> calls = new ArrayList<>();
        List<String> directories = directories(steps, start, variables);
        for (int at = 0; at < steps.size(); at++) {
            Step step = steps.get(at);
            List<String> words = step.words().stream()
                    .map(word -> CronCommand.expand(word, variables))
                    .toList();
            String program = words.stream().findFirst().orElse("").replaceFirst("^(/usr|/usr/local)?/s?bin/", "");
            boolean inDirectory = program.contains("/")
                    || step.isFramework()
                    || (step.isInterpreted() && !step.path().startsWith("/"))
                    || (Programs.isSystemTool(step) && words.stream().skip(1).noneMatch(word -> word.startsWith("/")));
            calls.add(new Invocation(
                    inDirectory ? locate(directories.get(at), program) : program,
                    words.stream()
                            .skip(1)
                            .filter(word -> !word.matches(VERBOSITY))
                            .toList()));
        }
        return calls;
    }

    /** The working directory after each step. */
    static List<String> directories(List<Step> steps, String start, Map<String, String> variables) {
        List<String> directories = new ArrayList<>();
        String directory = start;
        for (Step step : steps) {
            if (step.path().equals("cd") && step.words().size() > 1) {
                directory = resolve(directory, CronCommand.expand(step.words().get(1), variables));
            }
            directories.add(directory);
        }
        return directories;
    }

    /**
     * Resolves a path, including symbolic links as far as it exists. The file name itself is kept, because a program
     * may behave according to the name by which it is called.
     */
    static String locate(String directory, String path) {
        File file = new File(resolve(directory, path));
        try {
            return FileAccess.to(file)
                    .call(() -> new File(file.getCanonicalFile().getParent(), file.getName()).getPath());
        } catch (IOException unresolvable) {
            return file.getPath();
        }
    }

    /** Resolves a path as a string, because a line may contain characters that {@code Path} rejects. */
    private static String resolve(String directory, String path) {
        return (path.startsWith("/") ? path : directory + "/" + path)
                .replaceAll("/(\\.?/)+", "/")
                .replaceAll("/[^/]+/\\.\\.(?=/|$)", "");
    }
}
