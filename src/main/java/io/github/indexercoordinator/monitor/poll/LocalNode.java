package io.github.indexercoordinator.monitor.poll;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.monitor.fleet.LocalProblems;
import io.github.indexercoordinator.monitor.fleet.RemovedJob;
import io.github.indexercoordinator.monitor.fleet.members.NodeState;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What the monitor needs to know about the node that it runs on.
 *
 * @param startFault checks why a job's command cannot start on this host; yields an empty string if it can
 * @param retiring the jobs that a reload has removed, but that are still running or have triggers to handle
 * @param handlers the jobs whose Java handler the node can call now
 */
public record LocalNode(
        String version,
        String host,
        LocalProblems problems,
        Function<IndexerSettings, Future<String>> startFault,
        Supplier<List<RemovedJob>> retiring,
        Supplier<Set<String>> handlers,
        Supplier<NodeState> state) {}
