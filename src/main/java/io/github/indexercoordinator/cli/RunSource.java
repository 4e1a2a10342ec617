package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.event.History;
import io.github.indexercoordinator.event.OutputPart;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.node.Servers;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Where a command reads about runs: in Redis, or without Redis from one node and the ledgers in MySQL. */
interface RunSource {
    /** Keeps the reads of a large fleet within the stores' request queues. */
    int LEDGERS_AT_ONCE = 50;

    /** Newest first. */
    Future<History.Page> events(History.Query query);

    /** A run's output after this many lines; empty if it is not available here. */
    Future<Optional<OutputPart>> output(String indexer, String runId, long after);

    /** Fails if no lock store is reachable. */
    Future<LockStatus> lock(String job);

    /** Whether the events and output of all nodes are reachable. */
    boolean fleetWide();

    /** Reads these jobs' ledgers, then the history. Without Redis, either of the two is enough. */
    default Future<RunRecords> records(List<String> jobs, History.Query query) {
        Map<String, LockStatus> locks = new LinkedHashMap<>();
        Future<?> read = Future.succeededFuture();
        for (int from = 0; from < jobs.size(); from += LEDGERS_AT_ONCE) {
            List<String> batch = jobs.subList(from, Math.min(jobs.size(), from + LEDGERS_AT_ONCE));
            read = read.compose(previous -> Future.join(batch.stream()
                    .map(job -> lock(job).onSuccess(status -> locks.put(job, status)))
                    .toList()));
        }
        return read.transform(done -> events(query))
                .recover(cause -> fleetWide() || locks.isEmpty()
                        ? Future.failedFuture(cause)
                        : Future.succeededFuture(new History.Page(false, List.of())))
                .map(page -> new RunRecords(page, locks));
    }

    /** Reads from the best available source. {@code notes} receives the reason if the data is partial. */
    static <T> Future<T> read(
            Vertx vertx,
            Configuration configuration,
            BootClock clock,
            NodeTarget node,
            Consumer<String> notes,
            Function<RunSource, Future<T>> what) {
        return RedisOrNode.ask(
                vertx,
                configuration,
                clock,
                servers ->
                        what.apply(new InRedis(servers, configuration.history().maxLength())),
                whyNotRedis -> {
                    Optional<Servers> stores =
                            configuration.mysql().map(mysql -> Servers.ofCommand(vertx, configuration, clock));
                    NodeClient client = new NodeClient(vertx, node, configuration.fleet());
                    return what.apply(new AtNode(client, stores, whyNotRedis, notes))
                            .eventually(() -> stores.map(Servers::close).orElseGet(Future::succeededFuture));
                });
    }

    private static Future<LockStatus> lockIn(Servers servers, String job) {
        return servers.up().transform(tried -> servers.operations().status(job));
    }

    /** The history that all nodes write. */
    record InRedis(Servers servers, int maxLength) implements RunSource {
        @Override
        public Future<History.Page> events(History.Query query) {
            return servers.history().orElseThrow().read(query, maxLength);
        }

        @Override
        public Future<Optional<OutputPart>> output(String indexer, String runId, long after) {
            return servers.output(indexer, runId, after);
        }

        @Override
        public Future<LockStatus> lock(String job) {
            return lockIn(servers, job);
        }

        @Override
        public boolean fleetWide() {
            return true;
        }
    }

    /** One node's memory. */
    final class AtNode implements RunSource {
        private final NodeClient node;
        private final Optional<Servers> stores;
        private final String whyNotRedis;
        private final Consumer<String> notes;
        private String lastNote = "";
        private boolean ledgerRead;
        private boolean nodeDown;

        AtNode(NodeClient node, Optional<Servers> stores, String whyNotRedis, Consumer<String> notes) {
            this.node = node;
            this.stores = stores;
            this.whyNotRedis = whyNotRedis;
            this.notes = notes;
        }

        @Override
        public Future<History.Page> events(History.Query query) {
            return node.history(query).transform(page -> {
                nodeDown = page.failed();
                if (page.succeeded()) {
                    note("the recent events that the node at " + node.url() + " saw itself"
                            + (ledgerRead ? ", and each job's last run" : ""));
                    return Future.succeededFuture(page.result());
                }
                if (ledgerRead) {
                    note("each job's last run (" + page.cause().getMessage() + ")");
                }
                return Future.failedFuture(CommandFailure.after(whyNotRedis, page.cause()));
            });
        }

        private void note(String available) {
            if (!available.equals(lastNote)) {
                lastNote = available;
                notes.accept(whyNotRedis + "; the history is incomplete and has only " + available);
            }
        }

        @Override
        public Future<Optional<OutputPart>> output(String indexer, String runId, long after) {
            if (nodeDown) {
                return Future.succeededFuture(Optional.empty());
            }
            return node.get("/api/runs/" + NodeClient.encode(runId) + "/output?after=" + after)
                    .map(part ->
                            Optional.of(part).filter(known -> !known.isEmpty()).map(OutputPart::read));
        }

        @Override
        public Future<LockStatus> lock(String job) {
            return stores.map(servers -> lockIn(servers, job))
                    .orElseGet(() -> Future.failedFuture("MySQL is not configured"))
                    .onComplete(status -> ledgerRead = status.succeeded());
        }

        @Override
        public boolean fleetWide() {
            return false;
        }
    }
}
