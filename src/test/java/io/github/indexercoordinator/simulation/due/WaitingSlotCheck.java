package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MS;
import static io.github.indexercoordinator.simulation.World.SECOND;

import io.github.indexercoordinator.simulation.Exemption;
import io.github.indexercoordinator.simulation.World;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that a slot waits for a lock store until its grace period ends or its node stops. A slot that has waited may
 * run only if the job was not paused at the slot's time, and no run has covered the slot since.
 */
final class WaitingSlotCheck {
    /** The time allowed for the last attempt after the grace period, including its timeouts. */
    private static final long LAST_TRY = 3 * SECOND + 4 * Connection.TIMEOUT;
    /** A slot that is decided within this time counts as on time. */
    private static final long LATE = 2 * SECOND + 2 * Connection.TIMEOUT;
    /** How long after a slot a run may start and still not cover it. */
    private static final long DELIVERY = 100 * MS;

    private final World world;
    private final Facts facts;
    private final PauseCheck pauses;
    /** The newest slot that waits, by node process and job. */
    private final Map<Key, Slot> waiting = new HashMap<>();
    /** Every slot that has waited on any node, by job and id. */
    private final Map<String, Slot> waited = new HashMap<>();

    private record Key(Host node, String job) {}

    /**
     * A slot that is waiting, or has waited, for a lock store.
     *
     * @param paused whether the job was paused at the slot's time
     */
    record Slot(Trigger trigger, long at, boolean paused) {
        String id() {
            return trigger.id().orElseThrow();
        }

        long deadline() {
            return at + trigger.slot().orElseThrow().grace().toMillis() * MS;
        }
    }

    WaitingSlotCheck(World world, Facts facts, PauseCheck pauses) {
        this.world = world;
        this.facts = facts;
        this.pauses = pauses;
    }

    void waits(Host node, Trigger trigger, long sentAt) {
        Key key = new Key(node, trigger.job());
        Slot slot = new Slot(trigger, sentAt, pauses.wasPausedAt(trigger.job(), sentAt));
        facts.count(waiting.put(key, slot) == null ? "waiting slots" : "merged slots");
        waited.putIfAbsent(trigger.job() + " " + slot.id(), slot);
        node.after(slot.deadline() + LAST_TRY - world.now(), () -> {
            if (slot.equals(waiting.get(key))) {
                facts.fault("slot waits after its grace period", slot);
            }
        });
    }

    /**
     * Checks a node's {@code lock-won}, {@code queued} or {@code skipped} event, and returns the waiting slot that the
     * event decides, if any.
     */
    Optional<Slot> decided(Host node, JsonObject event, boolean stopping) {
        Key key = new Key(node, event.getString("indexer"));
        Slot slot = waiting.get(key);
        if (slot == null || !slot.id().equals(event.getString("triggerId")) || !isOfSchedule(event)) {
            return Optional.empty();
        }
        waiting.remove(key);
        facts.count("waiting slot: " + event.getString("event") + " " + event.getString("reason"));
        if ("unavailable".equals(event.getString("reason")) && !stopping && world.now() < slot.deadline()) {
            facts.fault("slot given up within its grace period", slot);
        }
        return Optional.of(slot);
    }

    /** Checks the {@code lock-won} event of a run that is starting. Retries and repeats keep the id of their slot. */
    void started(Host node, JsonObject lockWon) {
        String job = lockWon.getString("indexer");
        Slot slot = waited.get(job + " " + lockWon.getString("triggerId"));
        if (slot == null || !isOfSchedule(lockWon) || lockWon.getInteger("attempt", 1) > 1) {
            return;
        }
        facts.count("runs of slots that had waited");
        facts.works.stream()
                .filter(work -> work.isRunOf(job) && work.completed() && serves(work, slot))
                .filter(work -> !facts.exempts(Exemption.WAITING_SLOT_AFTER_DATA_LOSS, slot, facts.lossOf(work)))
                .forEach(work -> facts.fault("slot that had waited ran after another run had served it", slot));
        if (slot.paused
                && world.now() > slot.at + LATE
                && !facts.exempts(Exemption.STATE_FORGOTTEN_BY_ALL, slot, pauses.lossOfOrderAt(job, slot.at, node))
                && !facts.exempts(Exemption.CHANGE_IN_MINORITY, slot, pauses.unconfirmedOrder(job))
                && !facts.exempts(Exemption.CHANGE_IN_UNREACHABLE_STORE, slot, pauses.hiddenOrder(job, node))) {
            facts.fault("slot that fell into a pause ran later", slot);
        }
    }

    private static boolean isOfSchedule(JsonObject event) {
        return "schedule".equals(event.getString("source"));
    }

    private static boolean serves(Work run, Slot slot) {
        return run.triggerId.equals(slot.id()) || run.startedAt > slot.at + DELIVERY;
    }
}
