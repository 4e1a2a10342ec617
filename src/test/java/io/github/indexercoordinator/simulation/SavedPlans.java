package io.github.indexercoordinator.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The plans that are kept as regression tests, in the form that {@code scripts/simulate} prints. */
final class SavedPlans {
    static final String SUFFIX = ".steps";

    private static final Path FOLDER = Path.of("src/test/resources/simulation");

    private SavedPlans() {}

    static List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    static List<String> lines(String name) {
        try {
            return Files.readAllLines(FOLDER.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a plan with several timings, so that it keeps its effect when the product's timing changes. */
    static Findings run(String name, long firstTiming, long timings) {
        Plan plan = Plan.parse(lines(name));
        Findings all = new Findings();
        for (long timing = firstTiming; timing < firstTiming + timings; timing++) {
            Plan timed = plan.with(plan.steps(), (int) timing);
            all.add(Simulate.quietly(timed::run));
        }
        return all;
    }
}
