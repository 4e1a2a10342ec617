package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.event.ShortOutput;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.status.TextTable.Cell;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Help.Ansi.Style;

/** Formats the problems that {@code status} starts with, and the output of the jobs that were asked for. */
record ProblemsText(StatusReport report, Map<String, OutputPart> outputs, boolean coloured) {
    private static final int LAST_LINES = 10;
    private static final Comparator<Problem> ORDER =
            Comparator.comparing(Problem::isSilenced).thenComparing(Problem::severity, Comparator.reverseOrder());

    /** The lines to print. They end with an empty line, unless there is nothing to print. */
    List<String> lines() {
        TextTable table = new TextTable(coloured);
        report.problems().stream().sorted(ORDER).forEach(problem -> {
            table.row(severity(problem), Cell.plain(headline(problem)));
            table.row(Cell.plain(""), Cell.plain("-> " + nextStep(problem, report.at())));
        });
        List<String> lines = new ArrayList<>(report.problems().isEmpty() ? noProblems() : table.wrappedLines());
        for (JobReport job : report.jobs()) {
            Optional.ofNullable(outputs.get(job.name())).ifPresent(output -> lines.addAll(output(job, output)));
        }
        if (!lines.isEmpty()) {
            lines.add("");
        }
        return lines;
    }

    /**
     * The text for an empty list of problems. Missing data does not count as healthy. A partial report gets no text,
     * because it already has a warning.
     */
    private List<String> noProblems() {
        if (report.limitation().isPresent()) {
            return List.of();
        }
        List<String> missing = report.fields().list("missing", String.class);
        Cell verdict = missing.isEmpty()
                ? new Cell("No problems.", Style.fg_green)
                : new Cell(
                        "Problems may be missing: could not read the " + String.join(" and ", missing) + ".",
                        Style.fg_yellow);
        return TextTable.paragraph(verdict, coloured);
    }

    private static Cell severity(Problem problem) {
        Style style = problem.severity() == Problem.Severity.CRITICAL ? Style.fg_red : Style.fg_yellow;
        return new Cell(problem.severity().label(), problem.isSilenced() ? Style.faint : style);
    }

    /** The problem's remedy, preceded by a description of its silence if it has one. */
    static String nextStep(Problem problem, Instant now) {
        return problem.notes()
                        .silence()
                        .map(silence -> "silenced for another "
                                + TimeText.atMost(Duration.between(now, silence.until())) + " by " + silence.by()
                                + (silence.reason().isEmpty() ? "" : " (" + silence.reason() + ")") + ". ")
                        .orElse("")
                + problem.remedy();
    }

    private String headline(Problem problem) {
        String output = problem.output().isEmpty() ? "" : ": " + problem.output();
        String since = problem.since()
                .map(start -> " since " + TimeText.clock(start, report.at()))
                .orElse("");
        return (problem.isSilenced() ? "(silenced) " : "") + problem.summary() + output + " [" + problem.kind() + since
                + "]";
    }

    private List<String> output(JobReport job, OutputPart output) {
        List<String> all = ShortOutput.overwritten(output.text() + output.unfinished())
                .lines()
                .filter(line -> !line.isBlank())
                .toList();
        String heading = heading(job, output) + (all.isEmpty() ? " (no output)" : ":");
        List<String> lines = new ArrayList<>(TextTable.paragraph(Cell.plain(heading), coloured));
        all.stream()
                .skip(Math.max(0, all.size() - LAST_LINES))
                .forEach(line -> lines.addAll(LineWrap.indented(Terminal.text(line), 2)));
        return lines;
    }

    private static String heading(JobReport job, OutputPart output) {
        if (job.isFailing()) {
            return "Output of the last failed run of " + job.name();
        }
        if (!job.isHeldByLastRun()) {
            return "Output of the last run of " + job.name();
        }
        return job.name() + " is running on " + job.ofLastRun("node")
                + output.silence()
                        .map(time -> "; no output for " + TimeText.of(time))
                        .orElse("");
    }
}
