package io.github.indexercoordinator.config.crontab;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains what replaces cron's mail. */
final class MailAdvice {
    private static final String TEXT = """
        MAIL: cron mailed the output of each job that has warnOnOutput below. A run that succeeds but prints something
        now opens the warning unexpected-output. A job that always prints would keep that warning open: silence it with
        >/dev/null, or prefix its line if you need the mail. Add a target with your mail server to the main file:
          notify:
            targets:
              - mail: { uri: "smtp://localhost", from: "%s", to: [%s] }
        """;

    private MailAdvice() {}

    /** The lines of a comment. A target needs a full address, where cron also accepts the name of a local user. */
    static List<String> of(String mailTo, String mailFrom) {
        List<String> recipients = Stream.of(mailTo.split("[,\\s]+", -1))
                .filter(name -> !name.isEmpty())
                .map(name -> name.contains("@") ? name : name + "@localhost")
                .toList();
        String sender = mailFrom.contains("@")
                ? mailFrom
                : recipients.stream().findFirst().orElse("cron@localhost");
        return TEXT.formatted(sender, recipients.stream().collect(Collectors.joining("\", \"", "\"", "\"")))
                .lines()
                .toList();
    }
}
