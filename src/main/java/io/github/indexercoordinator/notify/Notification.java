package io.github.indexercoordinator.notify;

import io.github.indexercoordinator.event.PrintableText;
import io.github.indexercoordinator.fleet.Problem;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * One message about one or more problems that changed in the same way.
 *
 * @param problems at least one, the most severe first
 * @param node the sender
 */
record Notification(Status status, List<Problem> problems, String node) {
    private static final int MAX_DESCRIBED_PROBLEMS = 20;

    enum Status {
        OPENED,
        REMINDER,
        RESOLVED;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A single line without job output or control characters, safe for a mail header. */
    String title() {
        Problem first = problems.get(0);
        String others = problems.size() > 1 ? " and " + (problems.size() - 1) + " more" : "";
        return PrintableText.escaped(
                "[indexer-coordinator] %s: %s (%s)%s".formatted(status.label(), first.subject(), first.kind(), others));
    }

    /** The whole message as plain text. */
    String text() {
        List<String> paragraphs = new ArrayList<>(List.of(title()));
        problems.stream().limit(MAX_DESCRIBED_PROBLEMS).map(this::describe).forEach(paragraphs::add);
        if (problems.size() > MAX_DESCRIBED_PROBLEMS) {
            paragraphs.add("%d more not shown. For the open problems, run: indexer-coordinator status"
                    .formatted(problems.size() - MAX_DESCRIBED_PROBLEMS));
        }
        paragraphs.add("Sent by node " + node + ".");
        return String.join("\n\n", paragraphs);
    }

    private String describe(Problem problem) {
        if (status == Status.RESOLVED) {
            return "Resolved: " + PrintableText.escaped(problem.summary());
        }
        List<String> lines = new ArrayList<>(List.of(problem.summary()));
        problem.since().ifPresent(since -> lines.add("Since: " + since.truncatedTo(ChronoUnit.SECONDS)));
        if (!problem.output().isEmpty()) {
            lines.add("Output: " + problem.output());
        }
        lines.add("Next step: " + problem.remedy());
        return lines.stream().map(PrintableText::escaped).collect(Collectors.joining("\n"));
    }

    /** The document that webhooks and commands receive. */
    JsonObject toJson() {
        return new JsonObject()
                .put("status", status.label())
                .put("problem", problems.get(0).toJson())
                .put(
                        "problems",
                        new JsonArray(problems.stream().map(Problem::toJson).toList()))
                .put("node", node)
                .put("text", text());
    }
}
