package io.github.indexercoordinator.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Groups the commands in {@code --help} by task, and adds examples, which also appear in the man pages. */
final class HelpText {
    private record Group(String heading, List<String> commands) {}

    private static final List<Group> GROUPS = List.of(
            new Group("Start a node", List.of("run")),
            new Group("See what is happening", List.of("status", "runs", "logs", "watch", "contention")),
            new Group("Run jobs and deployments", List.of("trigger", "exec", "reindex")),
            new Group("Stop, pause and repair", List.of("cancel", "pause", "resume", "silence", "release", "forget")),
            new Group("Set up a server", List.of("config", "doctor", "notify", "magento", "completion", "help")));

    /** The examples of the main help. Each also appears in the help of the command that it starts with. */
    private static final List<String> EXAMPLES = List.of(
            "run -c coordinator.yaml",
            "status",
            "runs --failed --since=7d",
            "logs feed --follow",
            "trigger feed --wait",
            "exec -q --slot backup -- /usr/local/bin/backup",
            "exec --all --wait=20m -- ./deploy",
            "cancel feed",
            "pause feed --for=2h --reason=migration",
            "silence feed --for=1d");

    private HelpText() {}

    /** Call this after all commands have been added. */
    static void addTo(CommandLine root) {
        root.getSubcommands().forEach((name, command) -> {
            List<String> examples = EXAMPLES.stream()
                    .filter(example -> (example + " ").startsWith(name + " "))
                    .toList();
            UsageMessageSpec usage = command.getCommandSpec().usageMessage();
            // The exit codes are the same for all commands, and are listed once.
            usage.exitCodeListHeading("").exitCodeList(Map.of());
            setFooter(usage, examples, "Exit codes: indexer-coordinator help");
        });
        UsageMessageSpec usage = root.getCommandSpec().usageMessage();
        usage.commandListHeading("").sectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, HelpText::commands);
        setFooter(usage, EXAMPLES, "Options of a command: indexer-coordinator COMMAND --help");
    }

    private static void setFooter(UsageMessageSpec usage, List<String> examples, String lastLine) {
        List<String> lines = new ArrayList<>();
        examples.forEach(example -> lines.add("  indexer-coordinator " + example));
        lines.addAll(List.of("", lastLine));
        usage.footerHeading(examples.isEmpty() ? "" : "%nExamples:%n").footer(lines.toArray(String[]::new));
    }

    private static String commands(Help help) {
        StringBuilder text = new StringBuilder();
        for (Group group : GROUPS) {
            Map<String, Help> commands = new LinkedHashMap<>();
            group.commands()
                    .forEach(name -> commands.put(name, help.subcommands().get(name)));
            text.append(help.createHeading("%n" + group.heading() + ":%n")).append(help.commandList(commands));
        }
        return text.toString();
    }
}
