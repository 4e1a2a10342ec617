package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.lock.FollowUp;
import io.vertx.core.json.JsonObject;
import java.util.Optional;

/**
 * A request for a run of one job. Immutable.
 *
 * @param job the name of a configured job
 * @param id 1 to 128 printable ASCII characters. Triggers with the same id cause one run for as long as the id is
 *     remembered, even if they arrive on different nodes.
 * @param source the origin to show in events, such as {@code redis}, {@code http}, {@code schedule} or a text that the
 *     sender chose
 * @param broadcast whether every node receives the same trigger
 * @param followUp present for a retry, a catch-up or a dependent run, which nodes derive from stored state
 * @param slot present if the trigger comes from the job's schedule or from {@code trigger --slot}, and can therefore
 *     wait through a store outage
 * @param by the user who sent it, such as {@code alice@web1}; empty if unknown
 */
public record Trigger(
        String job,
        Optional<String> id,
        String source,
        boolean broadcast,
        Optional<FollowUp> followUp,
        Optional<ScheduledSlot> slot,
        String by) {
    public Trigger {
        source = RunKind.jobSource(source);
    }

    /** A trigger that only this node receives. */
    public Trigger(String job, Optional<String> id, String source) {
        this(job, id, source, false);
    }

    public Trigger(String job, Optional<String> id, String source, boolean broadcast) {
        this(job, id, source, broadcast, Optional.empty());
    }

    public Trigger(String job, Optional<String> id, String source, boolean broadcast, Optional<FollowUp> followUp) {
        this(job, id, source, broadcast, followUp, Optional.empty(), "");
    }

    /** Creates the trigger for a slot of the job's schedule. Every node creates it with the same id. */
    static Trigger ofSlot(String job, String id, ScheduledSlot slot) {
        return new Trigger(
                job,
                Optional.of(id),
                SchedulePoller.SOURCE,
                /* broadcast= */ true,
                Optional.empty(),
                Optional.of(slot),
                "");
    }

    /** Creates a trigger that this node sends to itself. The origin determines how the run is handled. */
    public static Trigger from(TriggerOrigin origin, String job, String id) {
        return new Trigger(job, Optional.of(id), origin.source());
    }

    /** A retry, catch-up or dependent run. The id may be empty. */
    public static Trigger ofFollowUp(String job, String id, FollowUp followUp) {
        return new Trigger(
                job,
                Optional.of(id).filter(text -> !text.isEmpty()),
                followUp.cause(),
                /* broadcast= */ true,
                Optional.of(followUp));
    }

    /** Reads the output of {@link #toJson} without validation. Use {@link TriggerParser} for external input. */
    public static Trigger fromJson(JsonObject json) {
        return new Trigger(
                json.getString("indexer"),
                Optional.ofNullable(json.getString("id")),
                json.getString("source"),
                json.getBoolean("broadcast", false),
                Optional.ofNullable(json.getLong("followUp"))
                        .map(position -> new FollowUp(
                                json.getString("source"),
                                position,
                                json.getString("sequence", json.getString("source")))),
                Optional.ofNullable(json.getJsonObject("scheduledSlot")).map(ScheduledSlot::fromJson),
                json.getString("by", ""));
    }

    /** The trigger as a message between verticles. */
    public JsonObject toJson() {
        JsonObject json =
                new JsonObject().put("indexer", job).put("id", id.orElse(null)).put("source", source);
        followUp.ifPresent(derived -> json.put("followUp", derived.position()).put("sequence", derived.sequence()));
        slot.ifPresent(scheduled -> json.put("scheduledSlot", scheduled.toJson()));
        if (!by.isEmpty()) {
            json.put("by", by);
        }
        return broadcast ? json.put("broadcast", true) : json;
    }

    /** Whether this trigger is a call of {@code trigger --slot} that may wait for the lock stores. */
    public boolean isSlotCall() {
        return slot.filter(ScheduledSlot::isCall).isPresent();
    }

    Trigger withSlot(Optional<ScheduledSlot> changed) {
        return new Trigger(job, id, source, broadcast, followUp, changed, by);
    }

    Trigger sentBy(String user) {
        return new Trigger(job, id, source, broadcast, followUp, slot, user);
    }

    Trigger asBroadcast() {
        return new Trigger(job, id, source, /* broadcast= */ true, Optional.empty(), slot, by);
    }
}
