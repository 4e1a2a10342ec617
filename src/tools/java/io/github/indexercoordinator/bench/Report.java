package io.github.indexercoordinator.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;

/** Prints the results as a Markdown table. */
final class Report {
    private static final Path CPUS = Path.of("/proc/cpuinfo");

    private final PrintStream out;
    private boolean failed;

    Report(PrintStream out) {
        this.out = out;
    }

    /** Prints the date, the hardware and software, and the table's header. */
    void begin() throws IOException {
        Runtime java = Runtime.getRuntime();
        out.printf(
                "%s · %s, %d cores · %s · Java %s · embedded-redis on loopback%n%n",
                LocalDate.now(ZoneOffset.UTC),
                processor(),
                java.availableProcessors(),
                System.getProperty("os.name") + " " + System.getProperty("os.version"),
                System.getProperty("java.version"));
        out.println("| Measurement | Result | Required | |");
        out.println("|---|---|---|---|");
    }

    private static String processor() throws IOException {
        if (!Files.exists(CPUS)) {
            return System.getProperty("os.arch");
        }
        return Files.readAllLines(CPUS).stream()
                .filter(line -> line.startsWith("model name"))
                .map(line -> line.substring(line.indexOf(':') + 2))
                .findFirst()
                .orElse(System.getProperty("os.arch"));
    }

    /** Prints a figure that depends on the machine, and therefore cannot fail the benchmark. */
    void row(String what, String figure) {
        out.printf("| %s | %s | | |%n", what, figure);
    }

    /** Prints a result or count that must be right on any machine. The benchmark fails unless {@code met} is true. */
    void check(String what, String figure, String required, boolean met) {
        failed |= !met;
        out.printf("| %s | %s | %s | %s |%n", what, figure, required, met ? "ok" : "**FAILED**");
    }

    int exitCode() {
        return failed ? 1 : 0;
    }
}
