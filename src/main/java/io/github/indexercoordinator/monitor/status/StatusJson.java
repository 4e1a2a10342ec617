package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.MaintenanceWait;
import io.github.indexercoordinator.lock.Reservation;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.LockJson;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.Silence;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.Blockers;
import io.github.indexercoordinator.monitor.fleet.snapshot.DueTime;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.monitor.fleet.snapshot.SignOfLife;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus;
import io.github.indexercoordinator.store.StoreConnections;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Writes a snapshot as a {@link StatusReport}. Single-use. */
final class StatusJson {
    private final FleetSnapshot fleet;
    private final Extras extras;
    private final Function<String, Optional<ViewBacklog>> backlogs;
    private final Map<String, LockStatus> lastKnownLocks;

    private final JobJson settings;

    /** The skip counts and named socket locks, as {@link StatusDetails} returns them. */
    record Extras(Optional<Map<String, Long>> skips, List<LockStatus> programs) {
        static final Extras UNKNOWN = new Extras(Optional.empty(), List.of());

        /** Reads the extras. Returns {@link #UNKNOWN} at once if no store responded for the snapshot. */
        static Future<Extras> read(StatusDetails details, FleetSnapshot fleet) {
            if (fleet.isUnreadable()) {
                return Future.succeededFuture(UNKNOWN);
            }
            Future<Optional<Map<String, Long>>> skips = details.skips(fleet.at());
            Future<List<LockStatus>> programs = details.programs();
            return Future.all(skips, programs).map(both -> new Extras(skips.result(), programs.result()));
        }
    }

    /** @param lastKnownLocks the lock status known to this node's workers, for jobs for which no store responded */
    StatusJson(
            FleetSnapshot fleet,
            Extras extras,
            Function<String, Optional<ViewBacklog>> backlogs,
            Map<String, LockStatus> lastKnownLocks) {
        this.fleet = fleet;
        this.extras = extras;
        this.backlogs = backlogs;
        this.lastKnownLocks = lastKnownLocks;
        settings = new JobJson(fleet.at());
    }

    StatusReport write(List<Problem> problems) {
        Optional<String> onlyThisNode = whyOnlyThisNode();
        String node = fleet.configuration().node();
        JsonObject json = new JsonObject()
                .put("at", fleet.at().toString())
                .put("node", node)
                .put("source", onlyThisNode.isPresent() ? StatusReport.FROM_NODE : StatusReport.FROM_STORES)
                .put(
                        "partial",
                        onlyThisNode
                                .map(why -> showingOnly(why, node))
                                .or(this::readFailure)
                                .orElse(null))
                .put("configuration", fleet.configuration().hash())
                .put("problems", array(problems, Problem::toJson))
                .put("silences", silences())
                .put("missing", new JsonArray(fleet.missing()))
                .put("stores", array(fleet.stores(), StatusJson::store))
                .put("indexers", array(fleet.allJobs().toList(), this::job))
                .put("programs", LockJson.programs(extras.programs()))
                .put(
                        "nodes",
                        fleet.nodes()
                                .map(nodes -> array(nodes.live(), this::node))
                                .orElse(null))
                .put("gone", fleet.nodes().map(StatusJson::gone).orElse(null))
                .put("nodeNotes", new JsonArray(nodeNotes()))
                .put("deploymentWaitingOn", deploymentWaitingOn().orElse(null));
        StatusReport.Outlook outlook = outlook();
        for (JsonFields job : new JsonFields(json).objects("indexers")) {
            Instant due = outlook.expectedRuns().get(job.text("indexer"));
            if (due != null
                    && job.text("nextScheduledAt").isEmpty()
                    && job.text("nextExpectedAt").isEmpty()) {
                job.json().put("nextExpectedAt", due.toString());
            }
        }
        return new StatusReport(json, outlook);
    }

    /** All silences in force, also those whose subject has no problem. */
    private JsonArray silences() {
        JsonArray all = new JsonArray();
        new TreeMap<>(fleet.silences()).forEach((subject, silence) -> {
            if (silence.until().isAfter(fleet.at())) {
                all.add(JsonObject.of("subject", subject).mergeIn(Silence.toJson(Optional.of(silence))));
            }
        });
        return all;
    }

    private StatusReport.Outlook outlook() {
        Map<String, Instant> expected = new HashMap<>();
        fleet.jobs().forEach(job -> job.due().map(DueTime::at).ifPresent(at -> expected.put(job.name(), at)));
        return new StatusReport.Outlook(expected, holderOf(Deployment.LOCK));
    }

    /**
     * The server of a deployment that is still waiting for running jobs. It holds the fleet's reservation, but not yet
     * the deployment lock.
     */
    private Optional<String> deploymentWaitingOn() {
        return holderOf(Reservation.FLEET)
                .filter(reservation -> holderOf(Deployment.LOCK).isEmpty())
                .map(reservation -> reservation.node().orElse("an unknown server"));
    }

    private Optional<Holder> holderOf(String sharedLock) {
        return fleet.sharedLocks().get(sharedLock).flatMap(LockStatus::holder);
    }

    static String showingOnly(String why, String node) {
        return why + "; showing only what node " + node + " knows";
    }

    private Optional<String> whyOnlyThisNode() {
        if (!StoreConnections.hasSharedStore(fleet.configuration())) {
            return Optional.of(RemoteStatus.NO_STORES);
        }
        return fleet.observer().isPresent() ? outage() : Optional.empty();
    }

    private Optional<String> outage() {
        return fleet.isUnreadable()
                ? Optional.of(fleet.stores().stream()
                        .flatMap(store -> store.error().stream())
                        .collect(Collectors.joining("; ", "no lock store responds: ", "")))
                : Optional.empty();
    }

    private Optional<String> readFailure() {
        List<String> errors =
                fleet.jobs().stream().flatMap(job -> job.readError().stream()).toList();
        if (errors.isEmpty() || !fleet.canLock()) {
            return outage();
        }
        String count = errors.size() == 1 ? "1 job" : errors.size() + " jobs";
        return Optional.of("could not read the state of " + count + ": " + errors.get(0));
    }

    /** Notes on what the list of live nodes omits. */
    private List<String> nodeNotes() {
        if (fleet.nodes().isEmpty()) {
            return List.of("The list of nodes is unavailable.");
        }
        Membership nodes = fleet.nodes().get();
        List<String> notes = new ArrayList<>();
        if (nodes.live().isEmpty()) {
            notes.add("No running node was found. This status was read directly from the lock stores.");
        }
        nodes.uncertain()
                .forEach(node -> notes.add(node.name()
                        + (fleet.hasSkippedHeartbeat(node.name())
                                ? " has an unreadable heartbeat."
                                : " has not sent a heartbeat since the store outage.")));
        return notes;
    }

    private static <T> JsonArray array(List<T> items, Function<T, JsonObject> writer) {
        return new JsonArray(items.stream().map(writer).toList());
    }

    private static JsonObject store(StoreStatus store) {
        return new JsonObject()
                .put("store", store.name())
                .put("required", store.required())
                .put("up", store.isUp())
                .put("error", store.error().orElse(null));
    }

    /** Whether a run that was cancelled, was stopped or has ended still holds the lock. */
    private static boolean isStopping(JobStatus job, LockStatus lock) {
        return lock.revokedBy().isPresent()
                || MaintenanceWait.of(lock).isPresent()
                || (job.isCurrent() && lock.holder().filter(Holder::hasEnded).isPresent());
    }

    private JsonObject job(JobStatus job) {
        LockStatus lock = job.isCurrent() ? job.lock() : lastKnown(job);
        Optional<SignOfLife> sign = job.signOfLife();
        JsonObject json = new JsonObject()
                .put("indexer", job.name())
                .put("state", lock.state().label())
                .put("stopping", isStopping(job, lock))
                .put(
                        "maintenanceSession",
                        MaintenanceWait.of(lock).map(MaintenanceWait::session).orElse(null))
                .mergeIn(LockJson.write(lock))
                .put(
                        "lastRunKind",
                        lock.ledger().fence() == 0
                                ? null
                                : lock.ledger().last().info().kind().label())
                .put("blockedBy", blocker(job).orElse(null))
                .put("startable", fleet.mayHaveNodeFor(job.settings()))
                .put("stores", LockJson.byStore(job.lock()))
                .put(
                        "renewedMsAgo",
                        sign.map(seen -> seen.renewedAgo().toMillis()).orElse(null))
                .put("alive", sign.map(SignOfLife::alive).orElse(null))
                .put("usualMs", job.lengths().median().map(Duration::toMillis).orElse(null))
                .put(
                        "ageMs",
                        job.isCurrent()
                                ? Math.max(
                                        0,
                                        Duration.between(job.readAt(), fleet.at())
                                                .toMillis())
                                : null)
                .put("reindexes", new JsonArray(fleet.configuration().reindexes(job.name())))
                .mergeIn(settings.write(job.settings()))
                .put(
                        "skipped24h",
                        extras.skips()
                                .map(known -> known.getOrDefault(job.name(), 0L))
                                .orElse(null));
        backlogs.apply(job.name())
                .ifPresent(backlog -> json.mergeIn(backlog.json()).put("backlogCapped", backlog.more()));
        return fleet.configuration().indexers().containsKey(job.name()) ? json : json.put("removed", true);
    }

    /** Merges the monitor's and the worker's ledger. The result has a holder only if the job runs on this node. */
    private LockStatus lastKnown(JobStatus job) {
        LockStatus local = lastKnownLocks.getOrDefault(job.name(), job.lock());
        Ledger ledger = job.lock().ledger().merge(local.ledger());
        return new LockStatus(
                job.name(), ledger, fleet.at().toEpochMilli() * 1000, local.holders(), Map.of(), Map.of());
    }

    private Optional<String> blocker(JobStatus job) {
        boolean mayBeBlocked =
                job.lock().holder().isPresent() || job.lock().ledger().hasPendingRun();
        return mayBeBlocked ? new Blockers(fleet).of(job) : Optional.empty();
    }

    private JsonObject node(Member node) {
        boolean same = node.configuration().equals(fleet.configuration().hash());
        boolean comparable = !node.configuration().isEmpty()
                && fleet.configuration().settings().isHashComparable();
        return new JsonObject()
                .put("node", node.name())
                .put("version", node.version())
                .put("configuration", node.configuration())
                .put("same", same)
                .put("differs", !same && comparable)
                .put("otherShop", node.usesOtherDatabase(fleet.database()))
                .put("seenAt", node.seenAt().toString());
    }

    private static JsonObject gone(Membership nodes) {
        JsonObject gone = new JsonObject();
        nodes.gone().forEach(node -> gone.put(node.name(), node.seenAt().toString()));
        return gone;
    }
}
