package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.status.TextTable.Cell;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Help.Ansi.Style;

/**
 * Formats a report for a terminal: the problems, then the jobs, the named socket locks and the nodes. No line is longer
 * than {@link LineWrap#WIDTH}.
 *
 * @param outputs see {@link JobOutputs#of}
 * @param verbose whether leases, descriptions, schedules and differences between the stores are shown even if there are
 *     several jobs
 */
public record StatusText(StatusReport report, Map<String, OutputPart> outputs, boolean coloured, boolean verbose) {
    public StatusText(StatusReport report, Map<String, OutputPart> outputs, boolean coloured) {
        this(report, outputs, coloured, /* verbose= */ false);
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        report.limitation().ifPresent(why -> lines.addAll(banner(new Cell(why, Style.fg_red))));
        lines.addAll(new ProblemsText(report, outputs, coloured).lines());
        report.outlook()
                .deployment()
                .map(this::deployment)
                .or(this::waitingDeployment)
                .ifPresent(text -> lines.addAll(banner(text)));
        lines.addAll(new JobTable(report, coloured, showsDetails()).lines());
        List<String> storeDifferences = showsDetails() ? perJob(StatusText::storeDifference) : List.of();
        List<String> descriptions = showsDetails() ? perJob(job -> job.fields().text("description")) : List.of();
        List<String> timetables = showsDetails() ? perJob(job -> job.fields().text("timetable")) : List.of();
        for (List<String> section :
                List.of(descriptions, timetables, perJob(StatusText::magento), programs(), storeDifferences, nodes())) {
            if (!section.isEmpty()) {
                lines.add("");
                lines.addAll(section);
            }
        }
        return lines;
    }

    private boolean showsDetails() {
        return verbose || report.jobs().size() == 1;
    }

    private List<String> banner(Cell text) {
        return Stream.concat(TextTable.paragraph(text, coloured).stream(), Stream.of(""))
                .toList();
    }

    private Optional<Cell> waitingDeployment() {
        return Optional.of(report.fields().text("deploymentWaitingOn"))
                .filter(server -> !server.isEmpty())
                .map(server -> new Cell(
                        "A deployment on " + server + " is waiting for running jobs. New runs are held back.",
                        Style.fg_yellow));
    }

    private Cell deployment(Holder holder) {
        if (holder.revoked()) {
            return new Cell("A cancelled deployment is stopping. No job starts until it has stopped.", Style.fg_yellow);
        }
        String since =
                holder.runningFor().map(time -> " for " + TimeText.of(time)).orElse("");
        String silence = report.jobs().stream()
                .filter(report.outlook()::isDeploying)
                .flatMap(job -> job.signOfLife().stream())
                .findFirst()
                .filter(sign -> !sign.alive())
                .map(sign -> "; " + sign.text())
                .orElse("");
        return new Cell(
                "A deployment has been running on " + holder.node().orElse("an unknown server") + since + silence
                        + ". No job starts until it ends.",
                Style.fg_yellow);
    }

    /** A line for each job that has a remark. */
    private List<String> perJob(Function<JobReport, String> remarks) {
        List<String> lines = new ArrayList<>();
        for (JobReport job : report.jobs()) {
            String remark = remarks.apply(job);
            if (!remark.isEmpty()) {
                lines.addAll(TextTable.paragraph(Cell.plain(job.name() + ": " + remark), coloured));
            }
        }
        return lines;
    }

    private static String magento(JobReport job) {
        List<String> parts = new ArrayList<>();
        List<String> others = job.fields().list("reindexes", String.class).stream()
                .filter(other -> !other.equals(job.name()))
                .toList();
        if (!others.isEmpty()) {
            parts.add("reindexes " + String.join(", ", others) + " too");
        }
        job.backlog().map(backlog -> backlog.text(job.name())).ifPresent(parts::add);
        return String.join("; ", parts);
    }

    /** A phrase such as {@code held by web2 in redis, free in mysql}; empty if the stores agree. */
    private static String storeDifference(JobReport job) {
        Map<String, List<String>> storesByView = new LinkedHashMap<>();
        JsonFields stores = job.fields().object("stores").orElseGet(() -> new JsonFields(new JsonObject()));
        for (String store : stores.json().fieldNames()) {
            stores.object(store)
                    .filter(lock -> lock.json().getValue("held") != null)
                    .map(lock -> lock.flag("held") ? "held by " + holder(lock) : "free")
                    .ifPresent(view -> storesByView
                            .computeIfAbsent(view, first -> new ArrayList<>())
                            .add(store));
        }
        return storesByView.size() < 2
                ? ""
                : storesByView.entrySet().stream()
                        .map(same -> same.getKey() + " in " + String.join(" and ", same.getValue()))
                        .collect(Collectors.joining(", "));
    }

    private static String holder(JsonFields lock) {
        String owner = lock.text("holderOwner");
        if (OwnerToken.revoked(owner)) {
            return "a cancelled run";
        }
        return lock.text("holder").isEmpty() ? "'" + owner + "' (an external program)" : lock.text("holder");
    }

    private List<String> programs() {
        List<JsonFields> locks = report.fields().objects("programs");
        if (locks.isEmpty()) {
            return List.of();
        }
        TextTable table = new TextTable(coloured);
        table.head("LOCK", "HOLDER", "FOR");
        for (JsonFields lock : locks) {
            Optional<Duration> heldFor = lock.millis("intoRunMs");
            // If the duration is unknown, the program in the ledger is that of an earlier holder.
            String program = heldFor.isPresent() ? lock.text("program") : "";
            table.row(
                    Cell.plain(lock.text("lock")),
                    Cell.plain((program.isEmpty() ? "" : program + " on ") + holder(lock)),
                    Cell.plain(heldFor.map(TimeText::of).orElse("-")));
        }
        return table.wrappedLines();
    }

    private List<String> nodes() {
        List<JsonFields> nodes = report.fields().objects("nodes");
        TextTable table = new TextTable(coloured);
        JsonFields gone = report.fields().object("gone").orElseGet(() -> new JsonFields(new JsonObject()));
        if (!nodes.isEmpty() || !gone.json().isEmpty()) {
            table.head("NODE", "VERSION", "CONFIGURATION");
        }
        nodes.forEach(node ->
                table.row(Cell.plain(node.text("node")), Cell.plain(node.text("version")), configuration(node)));
        for (String node : gone.json().fieldNames()) {
            String since = gone.instant(node)
                    .map(at -> " since " + TimeText.clock(at, report.at()))
                    .orElse("");
            table.row(Cell.plain(node), Cell.plain("-"), new Cell("gone" + since, Style.fg_red));
        }
        return Stream.concat(
                        table.wrappedLines().stream(),
                        report.fields().list("nodeNotes", String.class).stream()
                                .flatMap(note -> TextTable.paragraph(Cell.plain(note), coloured).stream()))
                .toList();
    }

    private Cell configuration(JsonFields node) {
        String hash = node.text("configuration");
        if (node.flag("differs")) {
            String where = report.isFromNode() ? " on " + report.fields().text("node") : " here";
            return new Cell(
                    hash + ", which differs from " + report.fields().text("configuration") + where, Style.fg_yellow);
        }
        return Cell.plain(hash.isEmpty() ? "unknown" : hash);
    }
}
