package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.rules.OutputAdvice;
import io.github.indexercoordinator.store.link.RefusedLogin;
import io.github.indexercoordinator.store.memory.MemoryLockStore;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The fleet's problems, jobs, nodes and stores. The report consists of its public JSON document, so it can also be
 * fetched over HTTP. The text form is rendered from that document and an optional {@link Outlook}. Fields that an older
 * node does not send count as unknown. Immutable.
 */
public final class StatusReport {
    static final String FROM_STORES = "stores";
    static final String FROM_NODE = "node";

    private final JsonFields fields;
    private final Outlook outlook;

    /**
     * Data that the text form shows in addition to the JSON document. A report fetched over HTTP has none.
     *
     * @param expectedRuns by job, when the next run is expected, even if no node schedules it
     * @param deployment the holder of a running {@code exec --all}
     */
    record Outlook(Map<String, Instant> expectedRuns, Optional<Holder> deployment) {
        static final Outlook NONE = new Outlook(Map.of(), Optional.empty());

        boolean isDeploying(JobReport job) {
            return deployment
                    .filter(holder -> holder.ownerToken().equals(job.fields().text("holderOwner")))
                    .isPresent();
        }
    }

    StatusReport(JsonObject json) {
        this(json, Outlook.NONE);
    }

    StatusReport(JsonObject json, Outlook outlook) {
        fields = new JsonFields(json);
        this.outlook = outlook;
    }

    Outlook outlook() {
        return outlook;
    }

    /** A copy of the document. It includes job output, but no commands. */
    public JsonObject toJson() {
        return fields.json().copy();
    }

    JsonFields fields() {
        return fields;
    }

    public Instant at() {
        return fields.instant("at").orElse(Instant.EPOCH);
    }

    /** The problems, the most severe first. */
    List<Problem> problems() {
        return fields.objects("problems").stream()
                .flatMap(problem -> Problem.fromJson(problem.json()).stream())
                .toList();
    }

    List<JobReport> jobs() {
        return fields.objects("indexers").stream().map(JobReport::new).toList();
    }

    public List<String> jobNames() {
        return jobs().stream().map(JobReport::name).toList();
    }

    /** Whether the named node is among the running ones. */
    public boolean listsNode(String name) {
        return fields.objects("nodes").stream()
                .anyMatch(node -> node.text("node").equals(name));
    }

    /**
     * Adds the problems of a node that cannot resolve a store's host name in time. They replace {@code no-nodes},
     * because that node is running.
     */
    public StatusReport withLookupTimeouts(List<Problem> timeouts) {
        if (timeouts.isEmpty()) {
            return this;
        }
        Set<Problem.Key> replaced =
                new HashSet<>(timeouts.stream().map(Problem::key).toList());
        Stream<Problem> others = problems().stream()
                .filter(problem -> !problem.is(ProblemKind.NO_NODES) && !replaced.contains(problem.key()));
        List<JsonObject> problems =
                Stream.concat(timeouts.stream(), others).map(Problem::toJson).toList();
        return new StatusReport(toJson().put("problems", new JsonArray(problems)), outlook);
    }

    /** Whether this is only what one node knows, because no lock store is configured or responds. */
    public boolean isFromNode() {
        return fields.text("source").equals(FROM_NODE);
    }

    /** Why the report is incomplete. */
    public Optional<String> partial() {
        return Optional.of(fields.text("partial")).filter(reason -> !reason.isEmpty());
    }

    /** Like {@link #partial}, but empty if the locks are in the node's memory, because that node knows everything. */
    Optional<String> limitation() {
        boolean onlyNode = fields.objects("stores").stream()
                .anyMatch(store -> store.text("store").equals(MemoryLockStore.NAME) && store.flag("up"));
        return partial()
                .filter(reason ->
                        !onlyNode || !fields.list("missing", String.class).isEmpty())
                .map(this::withoutRepeatedLogin);
    }

    /** Removes the text of a refused MySQL login from the reason if one of the problems also quotes it. */
    private String withoutRepeatedLogin(String reason) {
        return fields.objects("stores").stream()
                .map(store -> store.text("error"))
                .filter(RefusedLogin::isReportedIn)
                .filter(error -> problems().stream()
                        .anyMatch(problem -> problem.summary().contains(error)))
                .findFirst()
                .map(error -> reason.replace(error, "MySQL"))
                .orElse(reason);
    }

    /** Why jobs could not be read although the stores are up. A store outage is reported as a problem instead. */
    public Optional<String> readFailure() {
        return partial().filter(reason -> !isFromNode() && !isUnreadable());
    }

    /** Whether the lock stores were queried, and none responded. */
    public boolean isUnreadable() {
        return !isFromNode()
                && fields.objects("stores").stream().noneMatch(store -> store.flag("up"))
                && jobs().stream().noneMatch(JobReport::isCurrent);
    }

    /**
     * Returns a report with only these jobs, in this order, and without the problems of other jobs. An empty list
     * selects all jobs.
     */
    public StatusReport only(List<String> named) {
        if (named.isEmpty()) {
            return this;
        }
        Map<String, JsonObject> byName = new HashMap<>();
        jobs().forEach(job -> byName.put(job.name(), job.fields().json()));
        Set<String> hidden = new HashSet<>(byName.keySet());
        named.forEach(hidden::remove);
        // A hidden job may share its name with a store or a node, whose problems must stay.
        fields.objects("stores").forEach(store -> hidden.remove(store.text("store")));
        fields.objects("nodes").forEach(node -> hidden.remove(node.text("node")));
        fields.object("gone").ifPresent(gone -> hidden.removeAll(gone.json().fieldNames()));
        List<JsonObject> jobs = named.stream()
                .distinct()
                .filter(byName::containsKey)
                .map(byName::get)
                .toList();
        List<JsonObject> problems = fields.objects("problems").stream()
                .filter(problem -> !hidden.contains(problem.text("subject")))
                .map(JsonFields::json)
                .toList();
        return new StatusReport(
                toJson().put("indexers", new JsonArray(jobs)).put("problems", new JsonArray(problems)), outlook);
    }

    /** Replaces each line of job output. An empty result removes the line. */
    public StatusReport mapOutput(UnaryOperator<String> replacement) {
        StatusReport copy = new StatusReport(toJson(), outlook);
        copy.fields.objects("problems").forEach(problem -> replace(problem, "output", replacement));
        copy.jobs().forEach(job -> job.lastRun().ifPresent(run -> replace(run, "error", replacement)));
        return copy;
    }

    /** Rewrites the remedies for a terminal on the given node's server. */
    public StatusReport forReaderOn(String node) {
        StatusReport copy = new StatusReport(toJson(), outlook);
        for (JsonFields problem : copy.fields.objects("problems")) {
            problem.json().put("remedy", OutputAdvice.forReaderOn(node, problem.text("remedy")));
        }
        return copy;
    }

    private static void replace(JsonFields owner, String field, UnaryOperator<String> replacement) {
        String replaced = owner.text(field).isEmpty() ? "" : replacement.apply(owner.text(field));
        owner.json().put(field, replaced.isEmpty() ? null : replaced);
    }
}
