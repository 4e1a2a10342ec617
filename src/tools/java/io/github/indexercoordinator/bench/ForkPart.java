package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.Site;
import java.util.List;

/** Compares the CPU time of a command's run under {@code FORK} with Java's default way to start a process. */
final class ForkPart implements Bench.Part {
    private static final int ROUNDS = 3;
    private static final int RUNS = 100;

    @Override
    public void measure(Site site, Report report) throws Exception {
        compare(site, report, "the launcher's heap", "-Xms16m " + NodeProcess.LAUNCHER_MAX_HEAP);
        compare(site, report, "1 GB of resident heap", "-Xms1g -Xmx1g -XX:+AlwaysPreTouch");
    }

    private static void compare(Site site, Report report, String heap, String heapOptions) throws Exception {
        double[] forked = new double[ROUNDS];
        double[] spawned = new double[ROUNDS];
        double[] ratios = new double[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            forked[round] = millisPerRun(site, heapOptions);
            spawned[round] = millisPerRun(site, heapOptions + " -Djdk.lang.Process.launchMechanism=POSIX_SPAWN");
            ratios[round] = forked[round] / spawned[round];
        }
        report.row(
                "CPU time of a run of `true`, with " + heap,
                "`FORK` %s ms, `POSIX_SPAWN` %s ms, ratio %s"
                        .formatted(
                                Samples.of(forked).spread("%.0f"),
                                Samples.of(spawned).spread("%.0f"),
                                Samples.of(ratios).spread("%.2f")));
    }

    private static double millisPerRun(Site site, String options) throws Exception {
        // Unlike JAVA_TOOL_OPTIONS, this variable overrides the command line.
        List<String> wrapper = List.of("env", "_JAVA_OPTIONS=" + options);
        NodeProcess node = NodeProcess.startThrough(wrapper, "fork", site.folder(), BenchNodes.settings(site));
        try {
            node.awaitReady();
            BenchNodes.runJob(site, RUNS); // Warms the JVM up.
            long before = Contender.cpuMillisWithChildren(node.process());
            BenchNodes.runJob(site, RUNS);
            return (double) (Contender.cpuMillisWithChildren(node.process()) - before) / RUNS;
        } finally {
            node.process().destroy();
            node.process().waitFor();
        }
    }
}
