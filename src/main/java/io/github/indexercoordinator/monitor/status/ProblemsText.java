package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.event.ShortOutput;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.monitor.fleet.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Help.Ansi.Style;

/** Formats the problems that {@code status} starts with, and the output of the jobs that were asked for. */
record ProblemsText(StatusReport report, Map<String, OutputPart> outputs, boolean coloured) {
    private static final int LAST_LINES = 10;

    /** Ends with an empty line, unless there is nothing to print. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (Problem problem : report.problems()) {
            Style style = problem.severity() == Problem.Severity.CRITICAL ? Style.fg_red : Style.fg_yellow;
            lines.add(new TextTable.Cell(headline(problem), style).styled(coloured));
            lines.add("  -> " + Terminal.text(nextStep(problem, report.at())));
        }
        for (JobReport job : report.jobs()) {
            Optional.ofNullable(outputs.get(job.name())).ifPresent(output -> lines.addAll(output(job, output)));
        }
        if (!lines.isEmpty()) {
            lines.add("");
        }
        return lines;
    }

    /** The remedy, after the silence if there is one. */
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
        return problem.summary() + output + " [" + problem.kind() + since + "]";
    }

    private static List<String> output(JobReport job, OutputPart output) {
        String heading = job.isFailing()
                ? "Output of the last failed run of " + job.name()
                : job.name() + " is running on " + job.ofLastRun("node")
                        + output.silence()
                                .map(time -> "; no output for " + TimeText.of(time))
                                .orElse("");
        List<String> all = ShortOutput.overwritten(output.text() + output.unfinished())
                .lines()
                .filter(line -> !line.isBlank())
                .toList();
        List<String> lines = new ArrayList<>(List.of(Terminal.text(heading) + (all.isEmpty() ? " (no output)" : ":")));
        all.stream().skip(Math.max(0, all.size() - LAST_LINES)).forEach(line -> lines.add("  " + Terminal.text(line)));
        return lines;
    }
}
