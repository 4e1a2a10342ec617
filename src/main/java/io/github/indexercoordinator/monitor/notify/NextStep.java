package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.config.CodeSettings;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.OperatorGroup;
import io.github.indexercoordinator.config.host.ServiceAdvice;
import io.github.indexercoordinator.config.host.ThisUser;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Rewrites a problem's remedy so that its commands work when pasted into an ordinary user's shell, by adding
 * {@code sudo} and the configuration file where needed. It treats {@code indexer-coordinator} followed by a lowercase
 * word as a command, so a remedy must not use that name in its prose.
 *
 * @param user the user who can read the configuration; empty if the message's recipient can do so as a member of the
 *     operators' group
 * @param file the node's configuration file
 * @param inContainer whether the node runs in a container, which has neither sudo nor systemd
 */
record NextStep(String user, Path file, boolean inContainer) {

    private static final Pattern COMMAND =
            Pattern.compile("systemctl ([a-z]+) indexer-coordinator|indexer-coordinator(?= [a-z])");

    /** For a node that does not run in a container. */
    NextStep(String user, Path file) {
        this(user, file, /* inContainer= */ false);
    }

    static NextStep of(Configuration configuration, Map<String, String> environment) {
        boolean inContainer = ServiceAdvice.isContainer(environment);
        if (configuration.file().equals(CodeSettings.NO_FILE)) {
            return new NextStep("", ConfigurationLoader.OF_SYSTEM, inContainer); // There is no file to name with -c.
        }
        return new NextStep(
                OperatorGroup.of(configuration).isPresent() ? "" : System.getProperty("user.name", "root"),
                configuration.file().toAbsolutePath(),
                inContainer);
    }

    /** One line for each sentence, so that no command is followed by a period. */
    List<String> lines(String remedy) {
        return Stream.of(remedy.split("\\. (?=[A-Z])", -1))
                .map(sentence ->
                        COMMAND.matcher(sentence).replaceAll(command -> Matcher.quoteReplacement(rewritten(command))))
                .toList();
    }

    private String rewritten(MatchResult command) {
        String serviceAction = command.group(1);
        if (serviceAction != null) {
            return inContainer ? ServiceAdvice.forContainer(serviceAction) : "sudo " + command.group();
        }
        return sudo()
                + command.group()
                + (file.equals(ConfigurationLoader.OF_SYSTEM) ? "" : " -c " + quoted(file.toString()));
    }

    private String sudo() {
        if (inContainer || user.isEmpty() || user.equals(ThisUser.UNKNOWN)) {
            return "";
        }
        return user.equals("root") ? "sudo " : "sudo -u " + quoted(user) + " ";
    }

    private static String quoted(String word) {
        return word.matches("[\\w./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
