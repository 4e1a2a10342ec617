package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.bench.AgedJobs.Stores;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.Site;

/** Measures the CPU time of an idle node that polls the full ledgers of many jobs in MySQL. */
final class AgedPart implements Bench.Part {
    private static final int JOBS = 500;

    @Override
    public void measure(Site site, Report report) throws Exception {
        AgedJobs aged = AgedJobs.fromRealRuns(site);
        String what = "An idle node with %d aged jobs with `retries`, MySQL".formatted(JOBS);
        CpuComparison.measure(report, what, IdlePart.MEASURED_SECONDS, (name, jar) -> {
            NodeProcess node = aged.startNode(site, "aged_" + name, jar, Stores.MYSQL, JOBS);
            return () -> CpuComparison.cpuMillis(node);
        });
    }
}
