package io.github.indexercoordinator.config.crontab;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A call of the coordinator's {@code exec} or {@code trigger} command in a crontab line.
 *
 * @param options the values by name; the empty string for an option without a value
 * @param commands what {@code exec} runs
 * @param followsWork whether the line does other work first, as in {@code bin/import && … trigger feed}
 * @param followsSleep whether the line sleeps first, which is how a crontab makes several calls in a minute
 */
public record CoordinatorCall(
        boolean isExec,
        List<String> jobs,
        Map<String, String> options,
        List<Invocation> commands,
        boolean followsWork,
        boolean followsSleep) {
    private static final Pattern PROGRAM = Pattern.compile("(.*/)?indexer-coordinator([^/]*\\.jar)?");
    private static final String CONFIG_VARIABLE = "COORDINATOR_CONFIG";
    private static final Set<String> TAKES_VALUE =
            Set.of("-c", "--config", "--id", "--node", "--group", "--conflict-exit-code");

    /** Finds the calls in a line, except for those that name a different configuration file. */
    public static List<CoordinatorCall> in(Crontab.Entry entry, CronHost host, Path configuration) {
        Map<String, String> variables = host.variablesOf(entry);
        CronCommand command = new CronCommand(entry.command(), variables);
        List<Step> steps = Step.of(command.expandedLine()).stream()
                .flatMap(CoordinatorCall::withoutOuterShell)
                .toList();
        List<String> directories = Invocation.directories(steps, command.directory(), variables);
        String ownFile = Invocation.locate("/", configuration.toAbsolutePath().toString());
        List<CoordinatorCall> calls = new ArrayList<>();
        for (int at = 0; at < steps.size(); at++) {
            Step step = steps.get(at);
            String directory = directories.get(at);
            if (isCoordinator(step)) {
                parse(step, steps.subList(0, at), directory, variables)
                        .filter(call -> call.configurationFile(step, variables)
                                .map(file -> Invocation.locate(directory, file).equals(ownFile))
                                .orElse(true))
                        .ifPresent(calls::add);
            }
        }
        return calls;
    }

    /** The value of {@code --slot} as written, or {@code 1m} if it has no value. Empty without that option. */
    public Optional<String> slot() {
        return option("--slot").map(length -> length.isEmpty() ? "1m" : length);
    }

    /**
     * Whether the call has {@code --slot} or {@code --id}, which merge the same call from several servers into one run.
     */
    public boolean isDeduplicated() {
        return slot().isPresent() || option("--id").isPresent();
    }

    /** Whether the call names one job and no group, as {@code exec --slot} requires. */
    public boolean locksOneJob() {
        return jobs.size() == 1
                && option("--group").isEmpty()
                && option("--all").isEmpty();
    }

    private Optional<String> option(String name) {
        return Optional.ofNullable(options.get(name));
    }

    private Optional<String> configurationFile(Step step, Map<String, String> variables) {
        return option("-c")
                .or(() -> option("--config"))
                .or(() -> step.prefix().stream()
                        .filter(word -> word.startsWith(CONFIG_VARIABLE + "="))
                        .map(word -> word.substring(CONFIG_VARIABLE.length() + 1))
                        .findFirst())
                .or(() -> Optional.ofNullable(variables.get(CONFIG_VARIABLE)))
                .map(file -> CronCommand.expand(file, variables));
    }

    private static boolean isCoordinator(Step step) {
        return PROGRAM.matcher(step.path()).matches();
    }

    /**
     * Replaces a call of {@code sh -c} by the steps of its line. {@link Step} leaves such a call whole if it contains
     * the coordinator's {@code exec}.
     */
    private static Stream<Step> withoutOuterShell(Step step) {
        List<String> words =
                Stream.concat(step.prefix().stream(), step.words().stream()).toList();
        return Step.innerLine(words).filter(line -> !isCoordinator(step)).map(Step::of).orElse(List.of(step)).stream();
    }

    private static Optional<CoordinatorCall> parse(
            Step step, List<Step> earlier, String directory, Map<String, String> variables) {
        List<String> words = step.words();
        int end = words.contains("--") ? words.indexOf("--") : words.size();
        List<String> operands = new ArrayList<>();
        Map<String, String> options = new HashMap<>();
        Iterator<String> arguments = words.subList(1, end).iterator();
        while (arguments.hasNext()) {
            String word = arguments.next();
            if (TAKES_VALUE.contains(word) && arguments.hasNext()) {
                options.put(word, arguments.next());
            } else if (word.startsWith("-")) {
                String[] option = word.split("=", 2);
                options.put(option[0], option.length > 1 ? option[1] : "");
            } else {
                operands.add(word);
            }
        }
        if (operands.isEmpty() || !operands.get(0).matches("exec|trigger")) {
            return Optional.empty();
        }
        String command = String.join(
                " ", words.stream().skip(end + 1L).map(CronCommand::quoted).toList());
        return Optional.of(new CoordinatorCall(
                operands.get(0).equals("exec"),
                operands.stream().skip(1).toList(),
                options,
                Invocation.all(Step.of(command), directory, variables),
                earlier.stream()
                        .anyMatch(other -> other.isMain()
                                && !(isCoordinator(other) && other.words().contains("trigger"))),
                earlier.stream().anyMatch(other -> other.name().equals("sleep"))));
    }
}
