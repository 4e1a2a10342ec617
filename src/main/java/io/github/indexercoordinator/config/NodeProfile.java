package io.github.indexercoordinator.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The properties that decide whether a node may run a job: its name, which the job's {@code nodes} setting must match,
 * and its Java handlers.
 *
 * @param handlers the jobs for which the node has a handler
 */
public record NodeProfile(String name, Set<String> handlers) {
    /** The handlers of a node whose handlers are unknown. Such a node is assumed to have one for every job. */
    public static final Set<String> ANY_HANDLER = Set.of("*");

    /** The message for a trigger that no running node is eligible to run. */
    public static final String NO_ELIGIBLE_NODE =
            "no running node can start this job; with command: [], run its crontab line (or start the Java application"
                    + " that runs it), and otherwise check its nodes setting";

    public NodeProfile {
        handlers = Set.copyOf(handlers);
    }

    public static NodeProfile withoutHandlers(String name) {
        return new NodeProfile(name, Set.of());
    }

    /** A node of which only the name is known. */
    public static NodeProfile unknown(String name) {
        return new NodeProfile(name, ANY_HANDLER);
    }

    /** Whether this node may start runs of the job, whatever causes them. */
    public boolean mayRun(IndexerSettings job) {
        return job.policy().nodes().matches(name)
                && (job.hasCommand() || handlers.contains(job.id()) || handlers.equals(ANY_HANDLER));
    }

    /** Whether {@link #mayRun} is true for every node. */
    public static boolean mayAllRun(IndexerSettings job) {
        return job.hasCommand() && !job.policy().nodes().isRestricted();
    }

    /**
     * The configuration's warnings, without those about a missing handler for a job that this node has a handler for.
     */
    public List<String> warningsOf(Configuration configuration) {
        List<String> resolved = Warning.in(configuration, Warning.Kind.MISSING_HANDLER, handlers::contains);
        return configuration.warnings().stream()
                .filter(warning -> !resolved.contains(warning))
                .toList();
    }

    /** One message for each handler that this configuration never calls. */
    public List<String> unusedHandlers(Configuration configuration) {
        List<String> messages = new ArrayList<>();
        for (String id : new TreeSet<>(handlers)) {
            IndexerSettings job = configuration.indexers().get(id);
            String subject = configuration.file() + ": the job " + Types.quote(id) + " has a handler, but ";
            if (job == null) {
                messages.add(subject + "is not configured; add it with command: [], or remove the handler");
            } else if (job.hasCommand()) {
                messages.add(subject + "also a command; set command: [], or remove the handler");
            }
        }
        return messages;
    }

    /**
     * Whether nodes start the job without an external trigger, because it has a {@code schedule} or {@code after}. Its
     * {@code retries} do not count, because they may come from {@code defaults} and never repeat a run under
     * {@code exec}.
     */
    public static boolean isStartedByNodes(IndexerSettings job) {
        return job.hasSchedule() || !job.policy().after().isEmpty();
    }
}
