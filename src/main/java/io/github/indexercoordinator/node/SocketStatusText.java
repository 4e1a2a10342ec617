package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.monitor.status.JobOutputs;
import io.github.indexercoordinator.monitor.status.NodeStatus;
import io.github.indexercoordinator.monitor.status.StatusReport;
import io.github.indexercoordinator.monitor.status.StatusText;
import io.github.indexercoordinator.node.socket.RequestError;
import io.github.indexercoordinator.trigger.KnownJobs;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Answers the socket's {@code page} request with the text of {@code status}. Socket clients may have no access to the
 * configuration, so the text contains no commands, and secrets in job output are masked.
 */
record SocketStatusText(NodeStatus node, Redactor redactor, Vertx vertx) implements HostResources.StatusPage {
    /**
     * Reads the lock stores as the {@code status} command does, so that the page reflects a change that another command
     * has just made.
     */
    @Override
    public Future<List<String>> read(
            Configuration configuration, Servers servers, List<String> jobs, boolean coloured) {
        StatusDetailsReader stores = new StatusDetailsReader(configuration, servers);
        return stores.report(jobs).compose(report -> {
            if (report.isUnreadable()) {
                // The stores are down, so only this node's own view is available.
                return node.current(vertx.getOrCreateContext())
                        .compose(own ->
                                render(own.report().forReaderOn(configuration.node()), node.outputs(), jobs, coloured));
            }
            JobOutputs outputs = report.isFromNode() ? node.outputs() : stores.outputs();
            return render(report.forReaderOn(configuration.node()), outputs, jobs, coloured);
        });
    }

    private Future<List<String>> render(StatusReport report, JobOutputs outputs, List<String> jobs, boolean coloured) {
        KnownJobs known = new KnownJobs(report.jobNames());
        for (String name : jobs) {
            if (!known.contains(name)) {
                throw new RequestError(RequestError.Kind.USAGE, "unknown job " + known.quotedWithHint(name));
            }
        }
        return outputs.of(report, jobs).map(byJob -> {
            Map<String, OutputPart> masked = new HashMap<>(byJob);
            masked.replaceAll((job, part) -> masked(part));
            return new StatusText(report.only(jobs).mapOutput(redactor::redact), masked, coloured).lines();
        });
    }

    /** Masks secrets again, because the job may have run on a node that knows fewer of them. */
    private OutputPart masked(OutputPart part) {
        return new OutputPart(
                part.from(),
                part.next(),
                redactor.redact(part.text()),
                part.silence(),
                redactor.redact(part.unfinished()));
    }
}
