package io.github.indexercoordinator.node;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each problem once when it opens, because an embedded node has no dashboard or alert target by default. Quiet
 * (display-only) problems are included, because two applications can take each other's runs long before their mismatch
 * causes a notification.
 */
final class ProblemLog implements Consumer<HealthReport> {
    private static final Logger LOG = LoggerFactory.getLogger(ProblemLog.class);

    private final Set<Problem.Key> open = new HashSet<>();

    @Override
    public void accept(HealthReport report) {
        open.removeIf(report::isResolved);
        for (Problem problem : report.problems()) {
            // NodeMonitoring logs a database mismatch on every kind of node.
            if (!problem.is(ProblemKind.DATABASE_MISMATCH) && open.add(problem.key())) {
                LOG.warn("problem {}: {}. {}", problem.kind(), problem.summary(), problem.remedy());
            }
        }
    }
}
