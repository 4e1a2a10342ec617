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
 * Answers the socket's {@code page} request with the text of {@code status}. Its readers may have no access to the
 * configuration, so it contains no commands, and job output only in masked form.
 */
record SocketPage(NodeStatus node, Redactor redactor, Vertx vertx) implements HostResources.StatusPage {
    /** Reads the lock stores as the command does, so that the page shows what a command has just changed. */
    @Override
    public Future<List<String>> read(
            Configuration configuration, Servers servers, List<String> named, boolean coloured) {
        ServerDetails stores = new ServerDetails(configuration, servers);
        return stores.report(named)
                .compose(report -> report.isUnreadable()
                        ? node.current(vertx.getOrCreateContext())
                                .compose(own -> lines(own.report(), node.outputs(), named, coloured))
                        : lines(report, report.isFromNode() ? node.outputs() : stores.outputs(), named, coloured));
    }

    private Future<List<String>> lines(StatusReport report, JobOutputs outputs, List<String> named, boolean coloured) {
        KnownJobs known = new KnownJobs(report.jobNames());
        for (String name : named) {
            if (!known.contains(name)) {
                return Future.failedFuture(
                        new RequestError(RequestError.Kind.USAGE, "unknown job " + known.quotedWithHint(name)));
            }
        }
        return outputs.of(report, named).map(found -> {
            // An older node that ran the job may have masked less.
            Map<String, OutputPart> masked = new HashMap<>();
            found.forEach((job, part) -> masked.put(
                    job,
                    new OutputPart(
                            part.from(),
                            part.next(),
                            redactor.redact(part.text()),
                            part.silence(),
                            redactor.redact(part.unfinished()))));
            return new StatusText(report.only(named).mapOutput(redactor::redact), masked, coloured).lines();
        });
    }
}
