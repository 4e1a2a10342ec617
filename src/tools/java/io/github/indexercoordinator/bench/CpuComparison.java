package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.testing.ClassArchive;
import io.github.indexercoordinator.testing.NodeProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Measures this build and the jar in {@code BASELINE} at the same time, so that the host's speed affects both alike.
 */
final class CpuComparison {
    private static final int ROUNDS = 3;

    private CpuComparison() {}

    /** The workload that is measured for each jar. */
    @FunctionalInterface
    interface Scenario {
        /** Starts nodes under this name, and returns a counter of CPU time in milliseconds. */
        LongSupplier start(String name, Path jar) throws Exception;
    }

    static void measure(Report report, String what, int roundSeconds, Scenario scenario) throws Exception {
        Optional<Baseline> baseline = Baseline.fromEnvironment();
        List<LongSupplier> counters = new ArrayList<>();
        counters.add(scenario.start("current", ClassArchive.JAR));
        if (baseline.isPresent()) {
            counters.add(scenario.start("baseline", baseline.get().jar()));
        }
        TimeUnit.SECONDS.sleep(IdlePart.WARM_UP_SECONDS);
        double[][] millis = millisPerMinute(counters, roundSeconds);
        report.row(what + ", ms of CPU a minute", Samples.of(millis[0]).spread("%.0f"));
        if (baseline.isPresent()) {
            double[] ratios = IntStream.range(0, ROUNDS)
                    .mapToDouble(round -> millis[0][round] / millis[1][round])
                    .toArray();
            report.row("… the baseline", Samples.of(millis[1]).spread("%.0f"));
            report.row("… as a multiple of the baseline", Samples.of(ratios).spread("%.2f"));
        }
    }

    private static double[][] millisPerMinute(List<LongSupplier> counters, int roundSeconds)
            throws InterruptedException {
        double[][] millis = new double[counters.size()][ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            long[] before = counters.stream().mapToLong(LongSupplier::getAsLong).toArray();
            TimeUnit.SECONDS.sleep(roundSeconds);
            for (int side = 0; side < before.length; side++) {
                millis[side][round] = (counters.get(side).getAsLong() - before[side]) * 60.0 / roundSeconds;
            }
        }
        return millis;
    }

    /** The CPU time of the node's JVM, without its guards and commands. */
    static long cpuMillis(NodeProcess node) {
        return node.process()
                .info()
                .totalCpuDuration()
                .orElseThrow(() -> new IllegalStateException(node.name() + " has exited"))
                .toMillis();
    }
}
