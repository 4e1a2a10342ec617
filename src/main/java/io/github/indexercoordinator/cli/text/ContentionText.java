package io.github.indexercoordinator.cli.text;

import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.monitor.contention.Verdict;
import io.github.indexercoordinator.monitor.status.Terminal;
import io.github.indexercoordinator.monitor.status.TextTable;
import io.github.indexercoordinator.monitor.status.TextTable.Cell;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi.Style;

/** Formats the contention report as text. Its content is untrusted, so it is escaped for the terminal. */
public record ContentionText(JsonObject contention, boolean coloured) {
    /** The minimum number of skips for which the 90th percentile is meaningful. */
    private static final int MIN_SKIPS_FOR_PERCENTILE = 20;

    /** Returns a table with one row per job, followed by the verdicts that need attention. */
    public List<String> overview() {
        TextTable table = new TextTable(coloured);
        table.head("JOB", "TRIES", "WON", "WAITED", "SKIPPED", "MID-RUN SKIPS", "TYPICAL RUN", "LONGEST", "VERDICT");
        indexers().forEach(indexer -> table.row(summary(indexer)));
        List<String> lines = new ArrayList<>(table.lines());
        for (Verdict.Kind kind : List.of(Verdict.Kind.SAME_MOMENT, Verdict.Kind.UNREMARKABLE)) {
            if (indexers().anyMatch(job -> firstVerdict(job).getString("kind").equals(kind.label()))) {
                lines.add("");
                lines.add(kind.label()
                        + " is normal: all nodes receive a trigger, one runs the job, and the others skip it.");
            }
        }
        // Group the jobs by verdict, because an outage affects many jobs at once.
        Map<String, List<String>> jobsByVerdict = new LinkedHashMap<>();
        indexers()
                .forEach(indexer -> verdicts(indexer)
                        .filter(verdict -> !verdict.getString("level").equals("normal"))
                        .forEach(verdict -> jobsByVerdict
                                .computeIfAbsent(verdict.getString("text"), first -> new ArrayList<>())
                                .add(indexer.getString("indexer"))));
        if (!jobsByVerdict.isEmpty()) {
            lines.add("");
            jobsByVerdict.forEach(
                    (text, all) -> lines.add(Terminal.text(String.join(", ", all) + ": " + EventText.local(text))));
        }
        lines.addAll(partial());
        return lines;
    }

    private static Cell[] summary(JsonObject indexer) {
        JsonObject runs = indexer.getJsonObject("runs");
        @Nullable JsonObject into = indexer.getJsonObject("intoRun");
        JsonObject first = firstVerdict(indexer);
        Style style = first.getString("level").equals("normal") ? Style.reset : Style.fg_yellow;
        return new Cell[] {
            Cell.plain(indexer.getString("indexer")),
            count(indexer, "tries"),
            count(indexer, "won"),
            count(indexer, "queued"),
            Cell.plain(skipped(indexer)),
            Cell.plain(into == null ? "-" : into.getValue("late").toString()),
            Cell.plain(length(runs, "typicalMs")),
            Cell.plain(length(runs, "longestMs")),
            new Cell(first.getString("kind"), style)
        };
    }

    private static String skipped(JsonObject indexer) {
        @Nullable Double share = indexer.getDouble("share");
        return indexer.getLong("skipped") + (share == null ? "" : " (%.0f %%)".formatted(100 * share));
    }

    /** Returns the full details of each job. */
    public List<String> details() {
        List<String> lines = new ArrayList<>();
        indexers().forEach(indexer -> {
            lines.addAll(details(indexer));
            lines.add("");
        });
        lines.remove(lines.size() - 1);
        lines.addAll(partial());
        return lines;
    }

    private List<String> details(JsonObject indexer) {
        List<String> lines = new ArrayList<>();
        lines.add(Terminal.text("%s: attempts: %d, won immediately: %d, skipped: %s%s"
                .formatted(
                        indexer.getString("indexer"),
                        indexer.getLong("tries"),
                        indexer.getLong("won"),
                        skipped(indexer),
                        waited(indexer))));
        verdicts(indexer)
                .forEach(verdict -> lines.add(Terminal.text("  " + EventText.local(verdict.getString("text")))));
        lines.add(Terminal.text("  Runs: " + runs(indexer)));
        timeIntoRun(indexer)
                .map(text -> "  Time into the holder's run: " + text)
                .forEach(lines::add);
        lines.addAll(hosts(indexer));
        long withoutNode = indexer.getLong("skippedWithoutNode", 0L);
        if (withoutNode > 0) {
            lines.add("  Further skips that were counted without their node: " + withoutNode);
        }
        lines.addAll(
                section("  Skips by node and reason:", objects(indexer, "waits").map(ContentionText::wait)));
        lines.addAll(section("  Latest skips:", objects(indexer, "lastSkips").map(ContentionText::skip)));
        return lines;
    }

    /**
     * Describes the queued triggers and their runs. The counts can differ, because all waiting triggers share one run.
     */
    private static String waited(JsonObject indexer) {
        long waited = indexer.getLong("queued");
        long begun = indexer.getLong("wonAfterWaiting", 0L);
        return waited == 0 && begun == 0
                ? ""
                : ", queued: %d; %d %s started from the queue"
                        .formatted(waited, begun, begun == 1 ? "run was" : "runs were");
    }

    private static String runs(JsonObject indexer) {
        JsonObject runs = indexer.getJsonObject("runs");
        String every =
                indexer.getValue("intervalMs") == null ? "" : "; triggered every " + length(indexer, "intervalMs");
        return runs.getLong("count") == 0
                ? "none has ended" + every
                : "%d ended%s%s; median duration %s, longest %s%s"
                        .formatted(
                                runs.getLong("count"),
                                outcomes(runs),
                                lossesAndTakeovers(runs),
                                length(runs, "typicalMs"),
                                length(runs, "longestMs"),
                                every);
    }

    private static String outcomes(JsonObject runs) {
        String all = new TreeMap<>(runs.getJsonObject("outcomes").getMap())
                .entrySet().stream()
                        .map(outcome -> outcome.getValue() + " " + outcome.getKey())
                        .collect(Collectors.joining(", "));
        return all.isEmpty() ? "" : " (" + all + ")";
    }

    /** Describes the lost locks and takeovers among the runs; empty if there were none. */
    private static String lossesAndTakeovers(JsonObject runs) {
        long lost = runs.getLong("lost");
        long takenOver = runs.getLong("takenOver");
        return (lost == 0 ? "" : "; %d lost the lock".formatted(lost))
                + (takenOver == 0 ? "" : "; %d took over from a dead node".formatted(takenOver));
    }

    private static Stream<String> timeIntoRun(JsonObject indexer) {
        @Nullable JsonObject into = indexer.getJsonObject("intoRun");
        return into == null
                ? Stream.of()
                : into.getLong("count") < MIN_SKIPS_FOR_PERCENTILE
                        ? Stream.of("%d skipped, median %s, maximum %s; %d mid-run"
                                .formatted(
                                        into.getLong("count"),
                                        length(into, "p50Ms"),
                                        length(into, "maxMs"),
                                        into.getLong("late")))
                        : Stream.of("%d skipped, median %s, 90th percentile %s, maximum %s; %d mid-run"
                                .formatted(
                                        into.getLong("count"),
                                        length(into, "p50Ms"),
                                        length(into, "p90Ms"),
                                        length(into, "maxMs"),
                                        into.getLong("late")));
    }

    private List<String> hosts(JsonObject indexer) {
        TextTable table = new TextTable(coloured);
        table.head("  NODE", "TRIES", "WON", "SKIPPED");
        objects(indexer, "hosts")
                .forEach(host -> table.row(
                        Cell.plain("  " + host.getString("node")),
                        count(host, "tries"),
                        count(host, "won"),
                        Cell.plain(skipped(host))));
        return objects(indexer, "hosts").findAny().isPresent() ? table.lines() : List.of();
    }

    private static String wait(JsonObject wait) {
        @Nullable String holder = wait.getString("holder");
        return "%s %d × %s%s"
                .formatted(
                        wait.getString("node"),
                        wait.getLong("count"),
                        wait.getString("reason"),
                        holder == null ? "" : " by " + holder);
    }

    private static String skip(JsonObject skip) {
        String into = skip.getValue("intoRunMs") == null ? "" : ", " + length(skip, "intoRunMs") + " into its run";
        return EventText.at(skip) + " " + EventText.of(skip, "node") + ": "
                + EventReader.read(skip, Skipped.class)
                        .map(EventText::whySkipped)
                        .orElse("unknown") + into;
    }

    private static List<String> section(String title, Stream<String> entries) {
        List<String> lines = entries.map(entry -> Terminal.text("    " + entry)).toList();
        return lines.isEmpty()
                ? List.of()
                : Stream.concat(Stream.of(title), lines.stream()).toList();
    }

    private List<String> partial() {
        JsonArray why = contention.getJsonArray("partial");
        return why.isEmpty()
                ? List.of()
                : List.of(
                        "",
                        Terminal.text("The data is incomplete: "
                                + why.stream().map(String::valueOf).collect(Collectors.joining("; ")) + "."));
    }

    private Stream<JsonObject> indexers() {
        return objects(contention, "indexers");
    }

    private static JsonObject firstVerdict(JsonObject indexer) {
        return verdicts(indexer).findFirst().orElseThrow();
    }

    private static Stream<JsonObject> verdicts(JsonObject indexer) {
        return objects(indexer, "verdicts");
    }

    private static Stream<JsonObject> objects(JsonObject json, String field) {
        return json.getJsonArray(field).stream().map(JsonObject.class::cast);
    }

    private static Cell count(JsonObject json, String field) {
        return Cell.plain(json.getLong(field).toString());
    }

    private static String length(JsonObject json, String field) {
        @Nullable Long millis = json.getLong(field);
        return millis == null ? "-" : TimeText.fine(Duration.ofMillis(millis));
    }
}
