package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.NotifySettings.MailTls;
import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.config.yaml.RawValue;
import java.net.URL;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Reads {@code notify.targets}. Errors never quote a URL, because these URLs are credentials. */
final class NotifyTargets {
    private static final String KINDS =
            "each target must have exactly one of the keys webhook, slack, mail and command;"
                    + " the only other keys are jobs, severity and, for a webhook, headers";
    private static final Set<String> OPTIONS = Set.of("jobs", "severity", "headers");
    private static final ValueType<List<String>> JOBS = Types.listOf(
                    Types.text("[A-Za-z0-9._*?-]{1,64}", "be a job name, or a glob with * and ? such as erp_*"))
            .where(list -> !list.isEmpty(), "name a job");
    private static final ValueType<String> SEVERITY = Types.text("(?i)warning|critical", "be warning or critical");
    private static final ValueType<String> HEADER_VALUE = Types.secret()
            .where(value -> value.matches("[!-~]([ -~]*[!-~])?"), "be one line of printable ASCII characters");
    private static final Set<String> FIXED_HEADERS =
            Set.of("host", "content-length", "transfer-encoding", "connection");
    private static final String ADDRESS = "[^\\s\\p{Cntrl}<>@,]+@[\\p{L}\\w.-]+";
    private static final ValueType<String> MAILBOX =
            Types.text(ADDRESS + "|[^\\p{Cntrl}<>]*<" + ADDRESS + ">", "be an email address such as ops@example.com");
    private static final ValueType<String> URL = Types.httpUrl(Types.secret()).where(url -> !url.isEmpty(), "be a URL");
    private static final ValueType<String> HELO = Types.text(
            "[\\w.-]{0,253}|\\[(IPv6:)?[\\p{XDigit}:.]+]",
            "be a host name such as web1.example.com, or an address such as \"[192.0.2.1]\"");
    private static final Set<String> REQUIRED_MAIL_KEYS = Set.of("uri", "from", "to");
    private static final Set<String> MAIL_KEYS = Set.of("uri", "from", "to", "tls", "ca", "helo");

    private NotifyTargets() {}

    static ValueType<List<NotifySettings.Target>> type() {
        return new ValueType<>(ValueType.Form.JSON_TREE, NotifyTargets::read, targets -> "***");
    }

    /** The configured targets, with the paths of their files resolved and checked. */
    static List<NotifySettings.Target> resolved(Values values, NamedFiles files) {
        return values.get(Schema.NOTIFY_TARGETS).stream()
                .map(target -> target instanceof NotifySettings.Mail mail ? resolved(mail, files) : target)
                .toList();
    }

    private static NotifySettings.Mail resolved(NotifySettings.Mail mail, NamedFiles files) {
        String ca = files.path(Schema.NOTIFY_TARGETS, mail.ca());
        return new NotifySettings.Mail(mail.uri(), mail.from(), mail.to(), mail.tls(), ca, mail.helo(), mail.filter());
    }

    /**
     * Warns about a target's job filter that matches no job. With a misspelled name, the target would miss that job's
     * problems.
     */
    static void warnOfUnknownJobs(Values values, Set<String> jobs) {
        values.get(Schema.NOTIFY_TARGETS).stream()
                .flatMap(target -> target.filter().jobs().stream())
                .filter(glob -> jobs.stream().noneMatch(job -> Glob.matches(glob, job)))
                .distinct()
                .forEach(glob -> values.warn(
                        Schema.NOTIFY_TARGETS.path(),
                        "jobs: " + Types.quote(glob) + " matches no job; correct or remove it"));
    }

    /**
     * Warns about options in a mail target's URI. They are not an error, so that the jobs and the other targets keep
     * working.
     */
    static void warnOfMailOptions(Values values) {
        for (NotifySettings.Target target : values.get(Schema.NOTIFY_TARGETS)) {
            if (target instanceof NotifySettings.Mail mail) {
                String name = "mail to " + String.join(", ", mail.to());
                MailUriOption.in(mail.uri().value())
                        .ifPresent(option -> values.warn(Schema.NOTIFY_TARGETS.path(), name + ": " + option.refusal()));
            }
        }
    }

    private static List<NotifySettings.Target> read(RawValue given) throws InvalidValueException {
        if (given instanceof RawValue.Items list && list.items().isEmpty()) {
            return List.of();
        }
        List<NotifySettings.Target> targets = new ArrayList<>();
        for (RawValue item : given instanceof RawValue.Sequence list ? list.items() : List.of(given)) {
            targets.add(target(item));
        }
        return targets;
    }

    private static NotifySettings.Target target(RawValue given) throws InvalidValueException {
        if (!(given instanceof RawValue.Mapping target)) {
            throw new InvalidValueException(given.place(), KINDS);
        }
        List<String> kinds = target.entries().keySet().stream()
                .filter(key -> !OPTIONS.contains(key))
                .toList();
        String kind = kinds.size() == 1 ? kinds.get(0) : "";
        if (target.entries().containsKey("headers") && !kind.equals("webhook")) {
            throw new InvalidValueException(given.place(), KINDS);
        }
        NotifySettings.Filter filter = new NotifySettings.Filter(
                optionalField(target, "jobs", JOBS, List.of()),
                optionalField(target, "severity", SEVERITY, "").equalsIgnoreCase("critical"));
        return switch (kind) {
            case "webhook" ->
                new NotifySettings.Webhook(
                        new Secret(field(target, kind, URL::read)),
                        target.entries().containsKey("headers")
                                ? field(target, "headers", NotifyTargets::headers)
                                : Map.of(),
                        filter);
            case "slack" -> new NotifySettings.Slack(new Secret(field(target, kind, URL::read)), filter);
            case "mail" -> field(target, kind, mail -> mail(mail, filter));
            case "command" -> new NotifySettings.Command(field(target, kind, CommandTypes.command()::read), filter);
            default -> throw new InvalidValueException(given.place(), KINDS);
        };
    }

    private static Map<String, Secret> headers(RawValue given) throws InvalidValueException {
        if (!(given instanceof RawValue.Mapping map)) {
            throw new InvalidValueException("must be a map such as { Authorization: \"Bearer …\" }");
        }
        Map<String, Secret> headers = new HashMap<>();
        for (String name : map.entries().keySet()) {
            if (!name.matches("[a-z0-9_-]+")) {
                throw new InvalidValueException(
                        "a name may contain only letters, digits, '-' and '_'; write { Name: value }");
            }
            if (FIXED_HEADERS.contains(name)) {
                throw new InvalidValueException(name + " is set by the node; remove it");
            }
            headers.put(name, new Secret(field(map, name, HEADER_VALUE::read)));
        }
        return headers;
    }

    private static NotifySettings.Mail mail(RawValue given, NotifySettings.Filter filter) throws InvalidValueException {
        if (!(given instanceof RawValue.Mapping mail)
                || !mail.entries().keySet().containsAll(REQUIRED_MAIL_KEYS)
                || !MAIL_KEYS.containsAll(mail.entries().keySet())) {
            throw new InvalidValueException(
                    "must have the keys uri, from and to; the only other keys are tls, ca and helo");
        }
        ValueType<List<String>> recipients = Types.listOf(MAILBOX).where(list -> !list.isEmpty(), "name a recipient");
        NotifySettings.Mail target = new NotifySettings.Mail(
                field(mail, "uri", NotifyTargets::smtpUri),
                field(mail, "from", MAILBOX::read),
                field(mail, "to", recipients::read),
                optionalField(mail, "tls", Types.choice(MailTls.class), MailTls.AUTO),
                optionalField(mail, "ca", Types.text(), ""),
                optionalField(mail, "helo", HELO, ""),
                filter);
        if (target.implicitTls() && target.tls() == MailTls.NONE) {
            throw new InvalidValueException("tls: none contradicts smtps://; write smtp://");
        }
        if (!target.ca().isEmpty() && (target.plainText() || target.tls() == MailTls.UNVERIFIED)) {
            throw new InvalidValueException("ca has no effect without verified TLS; set tls: required, or remove ca");
        }
        return target;
    }

    private static Secret smtpUri(RawValue given) throws InvalidValueException {
        String expected = "must be like smtp://user:password@host:587, or smtps:// for TLS";
        String text = Types.text().read(given);
        Optional<MailUriOption> option = MailUriOption.in(text);
        try {
            ServerUri uri = option.map(MailUriOption::server).orElseGet(() -> ServerUri.parse(text));
            if (!uri.scheme().matches("smtps?") || !uri.path().matches("/?")) {
                throw new InvalidValueException(
                        expected + (uri.path().contains("@") ? "; " + ServerUri.ESCAPE_HINT : ""));
            }
            return option.map(MailUriOption::withoutValue).orElseGet(() -> new Secret(uri.encoded()));
        } catch (IllegalArgumentException e) {
            throw new InvalidValueException(expected + "; " + e.getMessage());
        }
    }

    private static <T> T optionalField(RawValue.Mapping map, String name, ValueType<T> type, T otherwise)
            throws InvalidValueException {
        return map.entries().containsKey(name) ? field(map, name, type::read) : otherwise;
    }

    private static <T> T field(RawValue.Mapping map, String name, ValueType.Reading<T> reading)
            throws InvalidValueException {
        RawValue given = Objects.requireNonNull(map.entries().get(name));
        try {
            return reading.read(given);
        } catch (InvalidValueException e) {
            throw new InvalidValueException(e.placeOr(given.place()), name + ": " + e.getMessage());
        }
    }
}
