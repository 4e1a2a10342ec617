package io.github.indexercoordinator.monitor.metrics;

import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.poll.FleetMonitor;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.monitor.rules.HealthRules;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Exports the fleet's problem counts, from the latest health report, as metrics. A count that cannot be determined is
 * NaN, never 0.
 */
public final class FleetMetrics {
    private final MeterRegistry registry;
    private final FleetMonitor monitor;
    private final LastSuccesses successes;
    private final Set<String> kinds = ConcurrentHashMap.newKeySet();

    public FleetMetrics(MeterRegistry registry, FleetMonitor monitor, LastSuccesses successes) {
        this.registry = registry;
        this.monitor = monitor;
        this.successes = successes;
        HealthRules.kinds().forEach(this::register);
        Gauge.builder("indexer.nodes.gone", () -> count(ProblemKind.NODE_GONE.label()))
                .description("Nodes whose heartbeats stopped within the last 24 hours without a clean shutdown")
                .register(registry);
    }

    /** Adds a series for each new kind of problem, and records the successes of other nodes. */
    public void update(HealthReport report) {
        report.problems().forEach(problem -> register(problem.kind()));
        monitor.snapshot().ifPresent(fleet -> {
            fleet.observer().ifPresent(own -> own.kinds().forEach(this::register));
            fleet.jobs().stream()
                    .filter(job -> job.runs().succeededAtMillis() > 0)
                    .forEach(job -> successes.succeeded(
                            job.name(), Instant.ofEpochMilli(job.runs().succeededAtMillis())));
        });
    }

    private void register(String kind) {
        if (kinds.add(kind)) {
            Gauge.builder("indexer.problems", () -> count(kind))
                    .description(
                            "Open problems in the fleet, as listed by the status command, unless they are silenced")
                    .tag("kind", kind)
                    .register(registry);
        }
    }

    private double count(String kind) {
        return monitor.latest().map(report -> count(report, kind)).orElse(Double.NaN);
    }

    private static double count(HealthReport report, String kind) {
        long open = report.problems().stream()
                .filter(problem -> problem.kind().equals(kind) && !problem.isSilenced())
                .count();
        boolean unknown = report.isUnknownKind(kind) || report.quorumLost();
        return open == 0 && unknown ? Double.NaN : open;
    }
}
