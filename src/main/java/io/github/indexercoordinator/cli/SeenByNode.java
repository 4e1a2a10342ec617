package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.OutputPart;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.rules.HealthRules;
import io.github.indexercoordinator.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.fleet.snapshot.SharedLocks;
import io.github.indexercoordinator.fleet.snapshot.StoreStatus;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.RunInfo.Reason;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How a fleet is as one node saw it, for when no lock store responds: which runs there were it reads from the events that the node
 * remembers.
 *
 * @param locks the node's word on who has them; {@code held} is null where nobody can say
 * @param here what the node does itself
 * @param runs events, the newest first
 */
record SeenByNode(JsonObject locks, JsonObject here, List<JsonObject> runs) {
    /**
     * Asks the node; fails with a {@link CommandFailure} when it does not answer.
     *
     * @param partial why it is asked, for people
     * @param stores as this command found them
     */
    static Future<FleetStatus> read(NodeClient node, StatusReading reading, List<StoreStatus> stores, String partial) {
        return node.get("/api/locks").compose(locks -> {
            Future<JsonObject> here = node.get("/api/indexers");
            Future<List<JsonObject>> runs = node.get(
                            "/api/history?since=24h&skips=false&limit=" + Limits.HISTORY_EVENTS)
                    .map(answer -> objects(answer, "events"));
            // A version 0.1 node does not have this route.
            Future<Optional<JsonObject>> status =
                    node.get("/api/status").map(Optional::of).otherwise(Optional.empty());
            return Future.all(here, runs, status)
                    .compose(all -> outputs(node, reading.outputs() ? reading.indexers() : List.of(), runs.result()))
                    .map(printed -> {
                        FleetSnapshot fleet =
                                new SeenByNode(locks, here.result(), runs.result()).snapshot(reading, stores);
                        return new FleetStatus(
                                fleet,
                                fleet.jobs(),
                                problems(fleet, status.result()),
                                FleetStatus.Details.of(printed),
                                Optional.of(partial));
                    });
        });
    }

    /** The node's own list, plus the stores that only this command cannot reach. */
    private static List<Problem> problems(FleetSnapshot fleet, Optional<JsonObject> status) {
        List<Problem> derived = HealthRules.evaluate(fleet).problems();
        if (status.isEmpty()) {
            return derived;
        }
        Map<Problem.Key, Problem> all = new LinkedHashMap<>();
        derived.stream()
                .filter(problem ->
                        fleet.stores().stream().map(StoreStatus::name).anyMatch(problem.subject()::equals))
                .forEach(problem -> all.put(problem.key(), problem));
        objects(status.get(), "problems").stream()
                .flatMap(json -> Problem.fromJson(json).stream())
                .forEach(problem -> all.put(problem.key(), problem));
        return all.values().stream()
                .sorted(Comparator.comparing(Problem::severity).reversed())
                .toList();
    }

    private static boolean failed(JsonObject event) {
        return EventReader.read(event, CoordinatorEvent.Released.class)
                .filter(CoordinatorEvent.Released::failed)
                .isPresent();
    }

    private static boolean isEnd(JsonObject event) {
        return EventReader.read(event, CoordinatorEvent.Released.class).isPresent();
    }

    private static Future<Map<String, OutputPart>> outputs(
            NodeClient node, List<String> indexers, List<JsonObject> runs) {
        Map<String, OutputPart> printed = new HashMap<>();
        List<Future<JsonObject>> asked = indexers.stream()
                .flatMap(indexer -> runs.stream()
                        .filter(event -> indexer.equals(event.getValue("indexer")) && isEnd(event))
                        .limit(1))
                .filter(SeenByNode::failed)
                .map(run -> node.get("/api/runs/" + EventText.of(run, "runId") + "/output?after=0")
                        .onSuccess(part -> printed.put(EventText.of(run, "indexer"), OutputPart.read(part))))
                .toList();
        return Future.join(asked).transform(all -> Future.succeededFuture(printed));
    }

    private FleetSnapshot snapshot(StatusReading reading, List<StoreStatus> stores) {
        return new FleetSnapshot(
                Instant.ofEpochMilli(time(locks, "at")),
                reading.configuration(),
                "",
                stores,
                reading.named().stream()
                        .map(job -> JobStatus.of(job, lock(job.id())))
                        .toList(),
                SharedLocks.UNKNOWN,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Map.of());
    }

    private LockStatus lock(String indexer) {
        LastRun last = last(indexer);
        JsonObject lock = about(indexer, locks, "locks");
        long clock = time(locks, "at") * 1000;
        Pause pause = lock.getValue("paused") instanceof JsonObject paused
                ? new Pause(
                        1,
                        clock + paused.getLong("remainingMs", 0L) * 1000,
                        EventText.of(paused, "by"),
                        EventText.of(paused, "reason"),
                        time(paused, "since"))
                : Pause.NONE;
        Ledger.Request next = lock.getValue("waiting") instanceof JsonObject waiting
                ? new Ledger.Request(
                        EventText.of(waiting, "triggerId"), EventText.of(waiting, "source"), time(waiting, "since"))
                : Ledger.NONE.next();
        long wanted = next.equals(Ledger.NONE.next()) ? 0 : last.fence() + 1;
        Ledger ledger = new Ledger(last, wanted, 0, next, pause, Map.of(), Map.of());
        return new LockStatus(indexer, ledger, clock, holders(indexer, lock, last), Map.of(), Map.of());
    }

    /** What the node holds itself it knows also when no store responds; empty when nobody can say. */
    private Map<String, Optional<Holder>> holders(String indexer, JsonObject lock, LastRun last) {
        String node = EventText.of(locks, "node");
        JsonObject own = about(indexer, here, "indexers");
        if (own.getValue("runId") == null) {
            return Boolean.FALSE.equals(lock.getValue("held")) ? Map.of(node, Optional.empty()) : Map.of();
        }
        Duration left = Duration.ofMillis(Math.max(0, own.getLong("remainingMs", 0L)));
        return Map.of(
                node,
                Optional.of(new Holder(
                        indexer, last.token(), Optional.of(left), node, Optional.of(last.info()), Optional.empty())));
    }

    /** The last run as a lock store would remember it. */
    private LastRun last(String indexer) {
        LastRun last = LastRun.NONE;
        for (int i = runs.size() - 1; i >= 0; i--) {
            JsonObject event = runs.get(i);
            boolean ends = isEnd(event);
            if (!indexer.equals(event.getValue("indexer"))
                    || !(ends
                            || EventReader.read(event, CoordinatorEvent.LockWon.class)
                                    .isPresent())) {
                continue;
            }
            if (!last.token().equals(event.getValue("owner"))) {
                long took = event.getLong("durationMs", 0L);
                last = begun(event, time(event, "at") - took, last.info().failures());
            }
            if (ends) {
                last = last.ended(EventText.of(event, "outcome"), EventText.of(event, "detail"), time(event, "at"));
            }
            if (ends && failed(event)) {
                last = last.because(EventReader.read(event, Released.class)
                        .map(EventText::reason)
                        .orElse(""));
            }
        }
        return last;
    }

    private static LastRun begun(JsonObject event, long at, RunInfo.Failures before) {
        RunInfo info = new RunInfo(
                EventText.of(event, "node"),
                EventText.of(event, "triggerId"),
                RunKind.sourceIn(event),
                Reason.TRIGGER,
                1,
                "",
                "",
                at,
                "",
                "",
                0,
                before);
        return new LastRun(event.getLong("fence", 1L), EventText.of(event, "owner"), 1, info);
    }

    private static JsonObject about(String indexer, JsonObject answer, String field) {
        return objects(answer, field).stream()
                .filter(each -> indexer.equals(each.getValue("indexer")))
                .findFirst()
                .orElseGet(JsonObject::new);
    }

    private static List<JsonObject> objects(JsonObject answer, String field) {
        return answer.getJsonArray(field, new JsonArray()).stream()
                .map(JsonObject.class::cast)
                .toList();
    }

    /** Milliseconds since 1970; 0 when there is none, for anybody may publish events. */
    private static long time(JsonObject event, String field) {
        try {
            return Instant.parse(EventText.of(event, field)).toEpochMilli();
        } catch (DateTimeException none) {
            return 0;
        }
    }
}
