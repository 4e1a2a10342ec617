package io.github.indexercoordinator.monitor.fleet;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.NodeProfile;
import java.util.List;

/** Tells an operator how to make up for a job's missed run. */
public final class RunAdvice {
    /** A configuration may give this command to a job that only {@code exec --slot} runs. A trigger would fail. */
    private static final List<String> PLACEHOLDER = List.of("false");

    private RunAdvice() {}

    public static String of(IndexerSettings job) {
        String trigger = "indexer-coordinator trigger " + job.id();
        if (!isCrontabLine(job)) {
            return trigger;
        }
        return job.hasCommand()
                ? "run its crontab line"
                : "run its crontab line, or if a Java application runs it: " + trigger;
    }

    /** The same for a job that is paused. */
    public static String withResume(IndexerSettings job) {
        return "indexer-coordinator resume " + job.id() + (isCrontabLine(job) ? ", then " : " && ") + of(job);
    }

    private static boolean isCrontabLine(IndexerSettings job) {
        return job.command().equals(PLACEHOLDER) || (!job.hasCommand() && !NodeProfile.isStartedByNodes(job));
    }
}
