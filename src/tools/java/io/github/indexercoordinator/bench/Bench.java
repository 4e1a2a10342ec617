package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.testing.Site;
import java.util.List;

/**
 * Runs the benchmarks and prints a Markdown table. Exits 1 if a part throws an exception, a result is wrong, or a count
 * exceeds its limit. Timings are only printed.
 */
public final class Bench {
    private static final List<String> PARTS = List.of(
            "commands",
            "cycles",
            "peers",
            "trigger",
            "handover",
            "fallback",
            "sentinel",
            "many",
            "idle",
            "aged",
            "watching",
            "heap",
            "metrics",
            "status",
            "flood",
            "door",
            "cron",
            "fork",
            "cli",
            "dashboard",
            "history",
            "week",
            "notify",
            "package");

    private Bench() {}

    /** One group of measurements, with Redis already running and no nodes. */
    @FunctionalInterface
    interface Part {
        /** Runs the measurements, and prints each row as soon as it is known. */
        void measure(Site site, Report report) throws Exception;
    }

    /** Runs the parts that the arguments name, or all parts if there are no arguments. */
    public static void main(String[] args) throws Exception {
        List<String> wanted = args.length == 0 ? PARTS : List.of(args);
        if (!PARTS.containsAll(wanted)) {
            System.err.println("usage: scripts/bench [" + String.join("|", PARTS) + "]…");
            System.exit(64);
        }
        Site site = Site.untilExit("indexer-bench", () -> {});
        site.useLauncherHeap();
        site.startRedis();
        Report report = new Report(System.out);
        report.begin();
        for (String name : wanted) {
            try {
                part(name).measure(site, report);
            } catch (Exception failure) {
                failure.printStackTrace();
                System.exit(1); // The threads of the failed part would keep the process alive.
            }
            site.stopNodes();
        }
        System.exit(report.exitCode());
    }

    private static Part part(String name) {
        return switch (name) {
            case "commands" -> new CommandsPart();
            case "cycles" -> new CyclesPart();
            case "peers" -> new PeersPart();
            case "trigger" -> new TriggerPart();
            case "handover" -> new HandoverPart();
            case "fallback" -> new FallbackPart();
            case "sentinel" -> new SentinelPart();
            case "idle" -> new IdlePart();
            case "aged" -> new AgedPart();
            case "watching" -> new WatchingPart();
            case "heap" -> new HeapPart();
            case "metrics" -> new MetricsPart();
            case "status" -> new StatusPart();
            case "flood" -> new FloodPart();
            case "door" -> new DoorPart();
            case "cron" -> new CronCallPart();
            case "fork" -> new ForkPart();
            case "cli" -> new CliPart();
            case "dashboard" -> new DashboardPart();
            case "history" -> new HistoryPart();
            case "week" -> new WeekPart();
            case "notify" -> new NotifyPart();
            case "package" -> new PackagePart();
            default -> new ManyPart();
        };
    }
}
