package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.bench.AgedJobs.Stores;
import io.github.indexercoordinator.testing.ClassArchive;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.Site;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Measures the live heap per job with a full ledger, as the difference between two idle nodes. */
final class HeapPart implements Bench.Part {
    private static final int FEW = 100;
    private static final int MANY = 600;
    /** Longer than the default TTL, so that each job has polled its ledger. */
    private static final int SETTLE_SECONDS = 75;

    private static final Pattern TOTAL_BYTES = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    private record Pair(Stores stores, NodeProcess few, NodeProcess many) {}

    @Override
    public void measure(Site site, Report report) throws Exception {
        AgedJobs aged = AgedJobs.fromRealRuns(site);
        List<Pair> pairs = new ArrayList<>();
        for (Stores stores : Stores.values()) {
            pairs.add(new Pair(
                    stores,
                    aged.startNode(site, "few" + pairs.size(), ClassArchive.JAR, stores, FEW),
                    aged.startNode(site, "many" + pairs.size(), ClassArchive.JAR, stores, MANY)));
        }
        TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
        for (Pair pair : pairs) {
            long few = liveBytes(pair.few());
            double perJob = (double) (liveBytes(pair.many()) - few) / (MANY - FEW);
            report.row(
                    "Live heap of an idle node, " + pair.stores().label,
                    "%.0f MB, plus %.0f kB per job".formatted((few - FEW * perJob) / 1e6, perJob / 1e3));
        }
    }

    /** The node's live heap. Taking the class histogram forces a full garbage collection first. */
    private static long liveBytes(NodeProcess node) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process histogram = new ProcessBuilder(
                        jcmd, Long.toString(node.process().pid()), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String output = new String(histogram.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher total = TOTAL_BYTES.matcher(output);
        if (histogram.waitFor() != 0 || !total.find()) {
            throw new IOException("cannot measure the heap of " + node.name() + ": " + output);
        }
        return Long.parseLong(total.group(1));
    }
}
