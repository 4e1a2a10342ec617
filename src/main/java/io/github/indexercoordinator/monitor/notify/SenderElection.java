package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.monitor.fleet.AlertDelays;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.store.records.SharedRecord;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Elects the <em>sender</em>: the one node that sends notifications to a target. Two senders at once only cause a
 * duplicate message, so the election needs no fencing. Call one method at a time.
 *
 * <p>A sender that cannot deliver <em>offers</em> its role to the other nodes. It keeps the role until one of them
 * takes it, so that problems are tracked without a gap. A sender with an outdated configuration offers its role in the
 * same way, but only to the newer nodes that it names.
 */
final class SenderElection {
    private static final String KIND = "notify-sender";
    /** Without this field in the sender's record, a follower of release 1.2 notifies even a short store outage. */
    private static final String NOTIFIES_MISSED_RUNS = "notifiesMissedRuns";

    private static final Duration RENEWAL_AGE = AlertDelays.SENDER_TTL.dividedBy(3);

    /** The TTL of a resigned sender's record, long enough for the other nodes to read it. */
    private static final Duration TTL_AFTER_RESIGNING = Duration.ofSeconds(6);

    private final SharedRecords records;
    private final String targetId;
    private final String node;
    private final String instance = UUID.randomUUID().toString();

    /**
     * When the record of a different sender would expire. If the record is missing before then, the store has lost it.
     */
    private Instant otherExpiresAt = Instant.EPOCH;

    enum Role {
        FOLLOWER,
        /** This node is the sender, but a different node may have been the sender since the last election. */
        NEW_SENDER,
        SENDER
    }

    /**
     * @param stored the faults in the sender's record before this election; empty if there was no record or it was this
     *     node's
     */
    record Result(Role role, Optional<DeliveryFaults> stored) {}

    /**
     * This node's input to an election.
     *
     * @param offers whether a different node should take over, if this one is the sender
     * @param accepts whether this node takes an offered role
     * @param nextSenders the nodes that should take over even without an offer, if this one is the sender
     */
    record Candidate(DeliveryFaults faults, boolean offers, boolean accepts, List<String> nextSenders) {}

    SenderElection(SharedRecords records, String targetId, String node) {
        this.records = records;
        this.targetId = targetId;
        this.node = node;
        records.validate(KIND, sender -> sender.getValue("instance") instanceof String);
    }

    Future<Result> elect(Candidate self, Instant now) {
        return records.read(KIND, targetId).compose(found -> {
            if (found.isEmpty()) {
                // The last sender remembers the incidents that the store has lost, so give it time to return.
                return now.isBefore(otherExpiresAt)
                        ? Future.succeededFuture(new Result(Role.FOLLOWER, Optional.empty()))
                        : claim(SharedRecords.ABSENT, self.faults, Optional.empty());
            }
            return isOurs(found.get()) ? renew(found.get(), self) : follow(found.get(), self, now);
        });
    }

    /** Keeps this node from claiming a vacant role until this time, so that the last sender can reclaim it. */
    void awaitLastSender(Instant until) {
        if (until.isAfter(otherExpiresAt)) {
            otherExpiresAt = until;
        }
    }

    private Future<Result> renew(SharedRecord own, Candidate self) {
        JsonObject next = toJson(self.faults, self.offers);
        if (!self.nextSenders.isEmpty()) {
            next.put("nextSenders", new JsonArray(self.nextSenders));
        }
        boolean current = own.value().equals(next) && own.age().compareTo(RENEWAL_AGE) < 0;
        return (current
                        ? Future.succeededFuture(true)
                        : records.replace(KIND, targetId, own.version(), next, AlertDelays.SENDER_TTL))
                .map(kept -> new Result(kept ? Role.SENDER : Role.FOLLOWER, Optional.empty()));
    }

    private Future<Result> follow(SharedRecord other, Candidate self, Instant now) {
        DeliveryFaults faults = other.value().getValue("faults") instanceof JsonObject json
                ? DeliveryFaults.fromJson(json)
                : DeliveryFaults.NONE;
        boolean resigned = Boolean.TRUE.equals(other.value().getValue("resigned"));
        otherExpiresAt = resigned ? now : now.plus(AlertDelays.SENDER_TTL).minus(other.age());
        return resigned || (self.accepts && isOfferedToThisNode(other))
                ? claim(other.version(), faults, Optional.of(faults))
                : Future.succeededFuture(new Result(Role.FOLLOWER, Optional.of(faults)));
    }

    private boolean isOfferedToThisNode(SharedRecord sender) {
        JsonFields fields = new JsonFields(sender.value());
        return fields.flag("offered")
                || fields.list("nextSenders", String.class).contains(node);
    }

    /**
     * Takes the role from the current sender. That node notices before its next message, and later reloads the
     * incidents.
     */
    Future<Void> preempt(DeliveryFaults faults) {
        otherExpiresAt = Instant.EPOCH;
        return records.put(KIND, targetId, toJson(faults, /* offered= */ false), AlertDelays.SENDER_TTL);
    }

    private Future<Result> claim(long version, DeliveryFaults faults, Optional<DeliveryFaults> stored) {
        return records.replace(KIND, targetId, version, toJson(faults, /* offered= */ false), AlertDelays.SENDER_TTL)
                .map(won -> {
                    otherExpiresAt = won ? Instant.EPOCH : otherExpiresAt;
                    return new Result(won ? Role.NEW_SENDER : Role.FOLLOWER, stored);
                });
    }

    /** Lets a different node become the sender at once. */
    Future<Boolean> resign(DeliveryFaults faults) {
        return records.read(KIND, targetId)
                .compose(found -> found.filter(this::isOurs)
                        .map(own -> records.replace(
                                KIND,
                                targetId,
                                own.version(),
                                toJson(faults, /* offered= */ true).put("resigned", true),
                                TTL_AFTER_RESIGNING))
                        .orElseGet(() -> Future.succeededFuture(false)));
    }

    private boolean isOurs(SharedRecord sender) {
        return instance.equals(sender.value().getValue("instance"));
    }

    private JsonObject toJson(DeliveryFaults faults, boolean offered) {
        return JsonObject.of(
                "instance", instance, "offered", offered, "faults", faults.toJson(), NOTIFIES_MISSED_RUNS, true);
    }
}
