package io.github.indexercoordinator.config.crontab;

import java.util.List;
import java.util.stream.Stream;

/** Explains what replaces cron's mail. */
final class MailAdvice {
    private static final String TEXT = """
        MAIL: cron mailed the output of each job that has warnOnOutput below. A run that succeeds but prints something
        now opens the warning unexpected-output. A job that always prints would keep that warning open: silence it with
        >/dev/null, or prefix its line if you need the mail. Add a target with your mail server to the main file:
          notify:
            targets:
        """;

    private MailAdvice() {}

    /**
     * The lines of advice, with one mail target for each {@code MAILTO} of these entries. Empty if there are no
     * entries.
     */
    static List<String> of(List<Crontab.Entry> mailed) {
        return mailed.isEmpty()
                ? List.of()
                : Stream.concat(
                                TEXT.lines(),
                                mailed.stream().map(MailAdvice::target).distinct())
                        .toList();
    }

    /**
     * Formats a mail target. Cron accepts a local user's name, but a target needs a full address, so such a name gets
     * {@code @localhost}.
     */
    private static String target(Crontab.Entry entry) {
        List<String> recipients = Stream.of(
                        entry.variables().getOrDefault("MAILTO", "").split("[,\\s]+", -1))
                .filter(name -> !name.isEmpty())
                .map(name -> name.contains("@") ? name : name + "@localhost")
                .toList();
        String mailFrom = entry.variables().getOrDefault("MAILFROM", "");
        String sender = mailFrom.contains("@")
                ? mailFrom
                : recipients.stream().findFirst().orElse("cron@localhost");
        return "      - mail: { uri: \"smtp://localhost\", from: \"%s\", to: [\"%s\"] }"
                .formatted(sender, String.join("\", \"", recipients));
    }
}
