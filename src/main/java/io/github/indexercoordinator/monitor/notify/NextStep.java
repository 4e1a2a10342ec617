package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.config.CodeSettings;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.OperatorGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Rewrites a problem's remedy so that its commands work when a reader pastes them into a login shell, whose user cannot
 * control the service. A remedy therefore uses the program's name only in commands.
 *
 * @param user the user who can read the configuration; empty if the reader can, as a member of the operators' group
 * @param file the node's configuration file
 */
record NextStep(String user, Path file) {

    private static final Pattern COMMAND =
            Pattern.compile("systemctl [a-z]+ indexer-coordinator|indexer-coordinator(?= [a-z])");

    static NextStep ofThisProcess(Configuration configuration) {
        if (configuration.file().equals(CodeSettings.NO_FILE)) {
            return new NextStep("", ConfigurationLoader.OF_SYSTEM); // There is no file to name with -c.
        }
        return new NextStep(
                OperatorGroup.of(configuration).isPresent() ? "" : System.getProperty("user.name", "root"),
                configuration.file().toAbsolutePath());
    }

    /** One line for each sentence, so that no command is followed by a period. */
    List<String> lines(String remedy) {
        return Stream.of(remedy.split("\\. (?=[A-Z])", -1))
                .map(sentence -> COMMAND.matcher(sentence)
                        .replaceAll(command -> Matcher.quoteReplacement(withSudo(command.group()))))
                .toList();
    }

    private String withSudo(String command) {
        if (command.startsWith("systemctl")) {
            return "sudo " + command;
        }
        String sudo = "sudo " + (user.equals("root") ? "" : "-u " + quoted(user) + " ");
        return (user.isEmpty() ? "" : sudo)
                + command
                + (file.equals(ConfigurationLoader.OF_SYSTEM) ? "" : " -c " + quoted(file.toString()));
    }

    private static String quoted(String word) {
        return word.matches("[\\w./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
