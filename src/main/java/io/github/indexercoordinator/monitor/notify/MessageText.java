package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.event.ShortOutput;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.rules.Resolution;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Renders a notification for each kind of target.
 *
 * @param node the node that sends the notification
 * @param dashboard the dashboard's public URL, or empty
 * @param jobs the description of each job, which may be empty, by its name
 */
record MessageText(String node, String dashboard, Map<String, String> jobs, NextStep nextStep) {
    static final int MAX_DESCRIBED = 20;

    /** Stays below Discord's limit of 2,000 characters, the lowest among the chat services. */
    private static final int MAX_CHAT_LENGTH = 1_900;

    private static final int SHORT_DESCRIPTION = 100;

    private static final Set<ProblemKind> OUTAGES = Set.of(ProblemKind.STORE_DOWN, ProblemKind.NODE_GONE);

    /** Where a mention or a link starts. Mattermost and Discord interpret them even if formatting is off. */
    private static final Pattern MARKUP = Pattern.compile("(?<=@)|(?<=<)(?=[!#@]|\\w+:)|(?<=])(?=\\()");

    private static final String ZERO_WIDTH_SPACE = "\u200b";

    /** The level of detail for each problem, from most to least. */
    private enum Detail {
        LAST_LINES,
        ERROR_LINE,
        SUMMARY,
        SUBJECT
    }

    static MessageText of(Configuration configuration) {
        return new MessageText(
                configuration.node(),
                configuration.http().publicUrl(),
                configuration.indexers().values().stream()
                        .collect(Collectors.toMap(
                                IndexerSettings::id, job -> job.policy().description())),
                NextStep.of(configuration, System.getenv()));
    }

    String forMail(Notification message) {
        List<String> paragraphs = new ArrayList<>(List.of(message.title()));
        paragraphs.add(describe(message.items().stream().limit(MAX_DESCRIBED), Detail.LAST_LINES, "\n\n"));
        int others = message.items().size() - MAX_DESCRIBED;
        // Name the remaining problems, because the status command does not list those that have ended.
        if (others > 0) {
            paragraphs.add(
                    others + " more:\n" + describe(message.items().stream().skip(MAX_DESCRIBED), Detail.SUBJECT, "\n"));
            paragraphs.add(statusHint());
        }
        return signed(paragraphs);
    }

    /**
     * The body for a Slack webhook. Angle brackets are escaped, because Slack reads them as links and mentions even
     * where formatting is off.
     */
    JsonObject forSlack(Notification message) {
        String text = forChat(
                message,
                plain -> plain.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;"));
        return JsonObject.of("text", text, "mrkdwn", false, "unfurl_links", false, "unfurl_media", false);
    }

    /** The document that webhooks and commands receive. */
    JsonObject forProgram(Notification message) {
        List<JsonObject> problems = message.items().stream().map(this::toJson).toList();
        return new JsonObject()
                .put("status", message.status().label())
                .put("resolution", problems.get(0).getValue("resolution"))
                .put("problem", problems.get(0))
                .put("problems", new JsonArray(problems))
                .put("node", node)
                .put("text", forChat(message, UnaryOperator.identity()));
    }

    private JsonObject toJson(Notification.Item item) {
        return item.problem()
                .toJson()
                .put("resolution", item.resolution().map(Resolution::label).orElse(null))
                .put("run", item.run().map(FailedRun::toJson).orElse(null))
                .put("url", link(item.problem()).orElse(null));
    }

    /**
     * Renders the longest text that fits. Details are dropped before problems are, so that a short message still names
     * as many problems as possible.
     */
    private String forChat(Notification message, UnaryOperator<String> escape) {
        int all = message.items().size();
        List<Supplier<String>> longestFirst = new ArrayList<>();
        for (Detail detail : Detail.values()) {
            longestFirst.add(() -> text(message, detail, all));
        }
        for (int shown = Math.min(all - 1, MAX_CHAT_LENGTH / 10); shown >= 0; shown--) {
            int count = shown;
            longestFirst.add(() -> text(message, Detail.SUBJECT, count));
        }
        return longestFirst.stream()
                .map(text -> escape.apply(MARKUP.matcher(text.get()).replaceAll(ZERO_WIDTH_SPACE)))
                .filter(text -> text.length() <= MAX_CHAT_LENGTH)
                .findFirst()
                .orElse("[indexer-coordinator] " + message.status().label());
    }

    private String text(Notification message, Detail detail, int described) {
        List<String> paragraphs = new ArrayList<>(List.of(message.title()));
        String separator = detail == Detail.SUBJECT ? ", " : detail == Detail.SUMMARY ? "\n" : "\n\n";
        paragraphs.add(describe(message.items().stream().limit(described), detail, separator));
        int omitted = message.items().size() - described;
        if (omitted > 0 || detail.compareTo(Detail.SUMMARY) >= 0) {
            paragraphs.add((omitted > 0 ? omitted + " more not shown. " : "") + statusHint());
        }
        return signed(paragraphs);
    }

    private String statusHint() {
        return nextStep.lines("For the open problems, run: indexer-coordinator status")
                .get(0);
    }

    private String signed(List<String> paragraphs) {
        return String.join("\n\n", paragraphs) + "\n\nSent by node " + node + ".";
    }

    private String describe(Stream<Notification.Item> items, Detail detail, String separator) {
        return items.map(item -> describe(item, detail)).collect(Collectors.joining(separator));
    }

    private String describe(Notification.Item item, Detail detail) {
        Problem problem = item.problem();
        if (detail == Detail.SUBJECT) {
            return PrintableText.escaped(problem.subject() + " (" + problem.kind()
                    + item.ending().map(end -> ", " + end.label()).orElse("") + ")");
        }
        List<String> lines = new ArrayList<>(
                List.of(item.ending().map(end -> ended(problem, end)).orElse(problem.summary())));
        if (detail != Detail.SUMMARY) { // In a chat, a long description must not displace the error and the next step.
            description(problem)
                    .map(text -> detail == Detail.LAST_LINES ? text : ShortOutput.line(text, SHORT_DESCRIPTION))
                    .ifPresent(text -> lines.add("Description: " + text));
        }
        if (item.needsDetails() && detail != Detail.SUMMARY) {
            lines.addAll(facts(item, detail));
        }
        return lines.stream().map(PrintableText::escaped).collect(Collectors.joining("\n"));
    }

    /**
     * The job's description on one line. Empty for outages, because a store or a node may share its name with a job.
     */
    private Optional<String> description(Problem problem) {
        return Optional.ofNullable(jobs.get(problem.subject()))
                .filter(text -> !text.isBlank() && OUTAGES.stream().noneMatch(problem::is))
                .map(text -> text.strip().replaceAll("\\s+", " "));
    }

    /** Describes a problem that has ended. Its summary is in the present tense, so it is marked as past or omitted. */
    private static String ended(Problem problem, Notification.Ending end) {
        if (end.resolution() == Resolution.RECOVERED && OUTAGES.stream().anyMatch(problem::is)) {
            String after = problem.since()
                    .filter(end.at()::isAfter)
                    .map(since -> " after " + TimeText.of(Duration.between(since, end.at())))
                    .orElse("");
            String cause = end.unannounced() ? " The problem was: " + problem.summary() : "";
            if (problem.is(ProblemKind.STORE_DOWN)) {
                // The store may have been up throughout. Only a node's access to it is known.
                return "Resolved: access to " + problem.subject() + " is restored" + after + "." + cause;
            }
            return "Resolved: " + problem.subject() + " is back" + after + "." + cause;
        }
        String heading =
                end.cancelledBy().map(operator -> "Cancelled by " + operator).orElseGet(() -> heading(problem, end));
        return heading + ". The problem was: " + problem.summary();
    }

    private static String heading(Problem problem, Notification.Ending end) {
        return switch (end.resolution()) {
            case RECOVERED -> recoveryHeading(problem, end);
            case REMOVED -> "No longer applies";
            case REPLACED -> "Replaced by a different problem";
            case EXPIRED, UNKNOWN -> "No longer listed, but not known to be fixed";
        };
    }

    private static String recoveryHeading(Problem problem, Notification.Ending end) {
        if (!end.unannounced()) {
            return "Resolved";
        }
        return problem.is(ProblemKind.FAILING) ? "Failed and recovered" : "Opened and resolved";
    }

    private List<String> facts(Notification.Item item, Detail detail) {
        Problem problem = item.problem();
        List<String> lines =
                new ArrayList<>(List.of("Severity: " + problem.severity().label()));
        problem.since().ifPresent(since -> lines.add("Since: " + TimeText.withZone(since)));
        item.run().ifPresent(run -> lines.add("Duration: " + TimeText.fine(run.duration())));
        Optional<Integer> exitCode = item.run().flatMap(FailedRun::exitCode);
        exitCode.ifPresent(code -> lines.add("Exit code: " + code));
        // A run that printed nothing has its exit code in place of an error line.
        boolean repeatsExitCode = exitCode.filter(code -> problem.output().equals("exit code " + code))
                .isPresent();
        if (!problem.output().isEmpty() && !repeatsExitCode) {
            lines.add("Output: " + problem.output());
        }
        link(problem).ifPresent(url -> lines.add("Dashboard: " + url));
        List<String> steps = nextStep.lines(problem.remedy());
        lines.add("Next step: " + steps.get(0));
        steps.stream().skip(1).forEach(step -> lines.add("  " + step));
        List<String> output = item.run()
                .filter(run -> detail == Detail.LAST_LINES)
                .map(FailedRun::lastLines)
                .orElse(List.of());
        if (!output.isEmpty()) {
            lines.add("Last lines of output:");
            output.forEach(line -> lines.add("| " + line));
        }
        return lines;
    }

    private Optional<String> link(Problem problem) {
        String runId = problem.notes().runId();
        String page = jobs.containsKey(problem.subject())
                ? "#/jobs/" + problem.subject() + (runId.isEmpty() ? "" : "/runs/" + runId)
                : "";
        return dashboard.isEmpty() ? Optional.empty() : Optional.of(dashboard + page);
    }
}
