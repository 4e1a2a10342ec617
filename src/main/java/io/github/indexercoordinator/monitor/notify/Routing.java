package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.monitor.fleet.Problem;
import java.util.Optional;
import java.util.function.Predicate;

/** Selects the problems that a target receives. */
record Routing(NotifySettings.Filter filter, Configuration configuration) implements Predicate<Problem> {
    @Override
    public boolean test(Problem problem) {
        int threshold = Optional.ofNullable(configuration.indexers().get(problem.subject()))
                .flatMap(job -> job.policy().failures())
                .orElse(configuration.notifications().failures());
        boolean failedEnough = problem.failures() == 0 || problem.failures() >= threshold;
        boolean severeEnough = !filter.onlyCritical() || problem.severity() == Problem.Severity.CRITICAL;
        boolean ofItsJobs = filter.jobs().isEmpty()
                || (configuration.indexers().containsKey(problem.subject()) && filter.selects(problem.subject()));
        return failedEnough && severeEnough && ofItsJobs;
    }
}
