package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.monitor.fleet.AlertDelays;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The current delivery faults of one notification target. One elected node at a time sends to a target, and passes
 * these faults on to the next sender. Immutable.
 */
record DeliveryFaults(Map<Kind, Fault> byKind) {
    static final DeliveryFaults NONE = new DeliveryFaults(Map.of());

    /**
     * How long a {@link Kind#BYPASSED} fault stays listed. The node that failed no longer sends, so no delivery can
     * show that it works again.
     */
    private static final Duration BYPASS_SHOWN = Duration.ofHours(1);

    enum Kind {
        /** The most recent attempt at a message failed, on whichever node. */
        FAILING,
        /** One node failed to deliver a message, and a different node then delivered it. */
        BYPASSED,
        /** The last mail did not reach all of its recipients. */
        REJECTED,
        /** The mail server has temporarily refused a recipient, whose mails wait on a node for a retry. */
        DEFERRED
    }

    /**
     * One fault.
     *
     * @param subject the node that encountered it first, so that the problem keeps its identity when the sender changes
     * @param node the node that encountered it last
     */
    record Fault(String subject, String node, String error, Instant since) {}

    DeliveryFaults failed(String node, String error, Instant now) {
        return with(Kind.FAILING, Optional.of(continued(Kind.FAILING, node, error, now)));
    }

    /** @param rejected names the recipients that did not get the message */
    DeliveryFaults delivered(String node, Optional<String> rejected, Instant now) {
        Optional<Fault> bypassed = get(Kind.FAILING)
                .filter(fault -> !fault.node.equals(node))
                .map(fault -> new Fault(fault.node, fault.node, fault.error, now))
                .or(() -> get(Kind.BYPASSED).filter(fault -> !fault.node.equals(node)));
        return NONE.with(Kind.BYPASSED, bypassed)
                .with(Kind.REJECTED, rejected.map(names -> continued(Kind.REJECTED, node, names, now)));
    }

    /** Replaces all faults with those of the recipients whose mails are deferred, or were rejected on a retry. */
    DeliveryFaults waiting(String node, Optional<String> deferred, Optional<String> rejected, Instant now) {
        return NONE.with(Kind.DEFERRED, deferred.map(names -> continued(Kind.DEFERRED, node, names, now)))
                .with(Kind.REJECTED, rejected.map(names -> continued(Kind.REJECTED, node, names, now)));
    }

    private Fault continued(Kind kind, String node, String error, Instant now) {
        return get(kind)
                .map(first -> new Fault(first.subject, node, error, first.since))
                .orElse(new Fault(node, node, error, now));
    }

    private Optional<Fault> get(Kind kind) {
        return Optional.ofNullable(byKind.get(kind));
    }

    private DeliveryFaults with(Kind kind, Optional<Fault> fault) {
        Map<Kind, Fault> changed = new TreeMap<>(byKind);
        fault.ifPresent(found -> changed.put(kind, found));
        return new DeliveryFaults(changed);
    }

    List<Problem> problems(String target, Instant now) {
        return byKind.entrySet().stream()
                .map(fault -> problem(fault.getKey(), fault.getValue(), target, now))
                .filter(problem ->
                        problem.notes().expiresAt().map(now::isBefore).orElse(true))
                .toList();
    }

    /**
     * Merges the faults into one problem per subject. The newest fault supplies the date and the remedy, but faults
     * that cause a notification take precedence over quiet ones.
     */
    static List<Problem> merge(List<Problem> faults) {
        Map<String, Problem> bySubject = new TreeMap<>();
        faults.stream()
                .sorted(Comparator.comparing(Problem::quiet)
                        .thenComparing(fault -> fault.since().orElse(Instant.EPOCH), Comparator.reverseOrder()))
                .forEach(fault -> bySubject.merge(
                        fault.subject(),
                        fault,
                        (first, further) -> first.withSummary(first.summary() + " " + further.summary())));
        return List.copyOf(bySubject.values());
    }

    private static Problem problem(Kind kind, Fault fault, String target, Instant now) {
        String failed =
                "Node " + fault.node + " could not deliver a notification (" + target + ": " + fault.error + ").";
        String test = "On " + fault.node + ", run as the node's user: indexer-coordinator notify test";
        Problem problem =
                switch (kind) {
                    case FAILING ->
                        Problem.warning(ProblemKind.NOTIFY_FAILED, fault.subject, failed, test)
                                .withQuiet(now.isBefore(fault.since.plus(AlertDelays.DELIVERY_FAULT)));
                    case BYPASSED ->
                        Problem.warning(
                                        ProblemKind.NOTIFY_FAILED,
                                        fault.subject,
                                        failed + " A different node has delivered it.",
                                        test)
                                .withExpiry(fault.since.plus(BYPASS_SHOWN));
                    case REJECTED ->
                        Problem.warning(
                                ProblemKind.NOTIFY_FAILED,
                                fault.subject,
                                "A mail did not reach all recipients: " + fault.error + ".",
                                "Correct the recipients under notify.targets. " + test);
                    case DEFERRED ->
                        Problem.warning(
                                        ProblemKind.NOTIFY_FAILED,
                                        fault.subject,
                                        "A mail has not reached all recipients yet: " + fault.error + ".",
                                        "Check the mail server's log. Node " + fault.node + " retries until it stops")
                                .withQuiet(now.isBefore(fault.since.plus(AlertDelays.DELIVERY_FAULT)));
                };
        return problem.withSince(fault.since);
    }

    JsonObject toJson() {
        JsonObject json = new JsonObject();
        byKind.forEach((kind, fault) -> json.put(
                kind.name(),
                JsonObject.of(
                        "subject",
                        fault.subject,
                        "node",
                        fault.node,
                        "error",
                        fault.error,
                        "since",
                        fault.since.toString())));
        return json;
    }

    /** Reads stored faults, omitting malformed ones. */
    static DeliveryFaults fromJson(JsonObject json) {
        DeliveryFaults faults = NONE;
        for (Kind kind : Kind.values()) {
            if (json.getValue(kind.name()) instanceof JsonObject stored) {
                JsonFields fields = new JsonFields(stored);
                faults = faults.with(
                        kind,
                        fields.instant("since")
                                .map(since -> new Fault(
                                        fields.text("subject"), fields.text("node"), fields.text("error"), since)));
            }
        }
        return faults;
    }
}
