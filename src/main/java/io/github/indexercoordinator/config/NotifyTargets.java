package io.github.indexercoordinator.config;

import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Reads {@code notify.targets}. Errors never quote a URL, because these URLs are credentials. */
final class NotifyTargets {
    private static final String KINDS =
            "each target must have exactly one of the keys webhook, slack, mail and command";
    private static final String ADDRESS = "[^\\s\\p{Cntrl}<>@,]+@[\\p{L}\\w.-]+";
    private static final ValueType<String> MAILBOX =
            Types.text(ADDRESS + "|[^\\p{Cntrl}<>]*<" + ADDRESS + ">", "be an email address such as ops@example.com");
    private static final ValueType<String> URL = Types.httpUrl(Types.secret()).where(url -> !url.isEmpty(), "be a URL");

    private NotifyTargets() {}

    static ValueType<List<NotifySettings.Target>> type() {
        return new ValueType<>(ValueType.Form.JSON_TREE, NotifyTargets::read, targets -> "***");
    }

    private static List<NotifySettings.Target> read(Given given) throws UnfitException {
        if (given instanceof Given.Items list && list.items().isEmpty()) {
            return List.of();
        }
        List<NotifySettings.Target> targets = new ArrayList<>();
        for (Given item : given instanceof Given.Sequence list ? list.items() : List.of(given)) {
            targets.add(target(item));
        }
        return targets;
    }

    private static NotifySettings.Target target(Given given) throws UnfitException {
        if (!(given instanceof Given.Mapping target) || target.entries().size() != 1) {
            throw new UnfitException(given.place(), KINDS);
        }
        String kind = target.entries().keySet().iterator().next();
        return switch (kind) {
            case "webhook" -> new NotifySettings.Webhook(new Secret(field(target, kind, URL::read)));
            case "slack" -> new NotifySettings.Slack(new Secret(field(target, kind, URL::read)));
            case "mail" -> field(target, kind, NotifyTargets::mail);
            case "command" -> new NotifySettings.Command(field(target, kind, CommandTypes.command()::read));
            default -> throw new UnfitException(given.place(), KINDS);
        };
    }

    private static NotifySettings.Mail mail(Given given) throws UnfitException {
        if (!(given instanceof Given.Mapping mail) || !mail.entries().keySet().equals(Set.of("uri", "from", "to"))) {
            throw new UnfitException("must have exactly the keys uri, from and to");
        }
        ValueType<List<String>> recipients = Types.listOf(MAILBOX).where(list -> !list.isEmpty(), "name a recipient");
        return new NotifySettings.Mail(
                field(mail, "uri", NotifyTargets::smtpUri),
                field(mail, "from", MAILBOX::read),
                field(mail, "to", recipients::read));
    }

    private static Secret smtpUri(Given given) throws UnfitException {
        String expected = "must be like smtp://user:password@host:587, or smtps:// for TLS";
        try {
            ServerUri uri = ServerUri.parse(Types.text().read(given));
            if (!uri.scheme().matches("smtps?") || !uri.path().matches("/?")) {
                throw new UnfitException(expected + (uri.path().contains("@") ? "; " + ServerUri.ESCAPE_HINT : ""));
            }
            return new Secret(uri.encoded());
        } catch (IllegalArgumentException e) {
            throw new UnfitException(expected + "; " + e.getMessage());
        }
    }

    private static <T> T field(Given.Mapping map, String name, ValueType.Reading<T> reading) throws UnfitException {
        Given given = Objects.requireNonNull(map.entries().get(name));
        try {
            return reading.read(given);
        } catch (UnfitException e) {
            throw new UnfitException(e.placeOr(given.place()), name + ": " + e.getMessage());
        }
    }
}
