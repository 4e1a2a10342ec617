package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.lock.Reservation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Checks what still runs, and how soon, while one of Redis and an optional MySQL is down. Each seed has one scripted
 * fault during a run.
 */
final class Fallbacks {
    /** Longer than an attempt to take the locks that has to wait for the timeouts of an unreachable store. */
    private static final long SLACK = 2000 * MS;

    private final World world;
    private final Dice dice;
    private final List<Node> nodes;
    private final Checker checker;
    private final Findings findings;
    private final Server redis;
    private final Server mysql;
    private final Node holder;
    private final Node other;

    Fallbacks(World world, List<Server> servers, List<Node> nodes, Checker checker, Findings findings) {
        this.world = world;
        this.nodes = nodes;
        this.checker = checker;
        this.findings = findings;
        dice = world.dice("script");
        redis = servers.get(0);
        mysql = servers.get(1);
        holder = nodes.get(0);
        other = nodes.get(1);
    }

    void run() {
        checker.fault();
        nodes.forEach(node -> node.runLength = node == holder ? Fleet.SPAN : 100 * MS);
        world.pass(Fleet.TTL);
        trigger(holder, "a");
        world.pass(Fleet.HEARTBEAT / 2);
        check(!redis.read(List.of("a")).locks().get(0).owner().isEmpty(), "grant did not set the Redis key");
        world.pass(SLACK + dice.upTo(Fleet.TTL));
        if (holder.fleet.needsMysqlLease()) {
            holder.die();
            takeDown(redis, Fleet.SPAN);
            world.pass(Fleet.TTL + 2 * SLACK);
            check(second().isPresent(), "job that needs MySQL waited for Redis");
            return;
        }
        switch (dice.below(7)) {
            case 0 -> runSurvives(redis);
            case 1 -> runSurvives(mysql);
            case 2 -> runSurvivesBothInTurn();
            case 3 -> crashWithoutRedis();
            case 4 -> holderVanishesWithRedis();
            case 5 -> reservationIsLeftWithoutRedis();
            default -> redisFailsAfterCrash();
        }
    }

    private void runSurvives(Server store) {
        takeDown(store, 4 * Fleet.TTL);
        world.pass(Fleet.TTL);
        SentTrigger queued = trigger(other, "b");
        world.pass(3 * Fleet.TTL + SLACK);
        check(first().isRunning(), "run stopped by the outage of one store");
        check(queued.isAccepted(), "trigger refused during the outage of one store");
        first().stop();
        holder.runLength = 100 * MS;
        world.pass(Fleet.TTL + SLACK);
        check(checker.commands().anyMatch(run -> run.indexer.equals("b")), "trigger lost in the outage of one store");
    }

    private void runSurvivesBothInTurn() {
        takeDown(redis, Fleet.TTL);
        world.pass(Fleet.TTL + SLACK);
        takeDown(mysql, 3 * Fleet.TTL);
        world.pass(3 * Fleet.TTL);
        check(first().isRunning(), "run did not go back to Redis");
    }

    /** The holder has had time to say that it does not rely on Redis. */
    private void crashWithoutRedis() {
        takeDown(redis, Fleet.SPAN);
        world.pass(SLACK + dice.upTo(Fleet.TTL));
        holder.die();
        world.pass(Fleet.TTL + 2 * SLACK);
        check(second().isPresent(), "crashed run not recovered without Redis");
    }

    private void holderVanishesWithRedis() {
        holder.die();
        takeDown(redis, 3 * Fleet.TTL);
        boolean restarts = dice.chance(0.5);
        if (restarts) {
            redis.startedAt = redis.downUntil;
            redis.forget(true);
        }
        world.pass((restarts ? 4 : 3) * Fleet.TTL - 100 * MS);
        check(second().isEmpty(), "takeover before Redis could show the lock as free");
        world.pass(Fleet.RECOVERY + SLACK);
        check(second().isPresent(), "late takeover after the return of Redis");
    }

    /** The crashed run is cancelled, so only the polls of idle jobs clear its lapsed locks. */
    private void redisFailsAfterCrash() {
        holder.die();
        var unused = new LockOperations(other.stores()).dropPending("a", "test");
        world.pass(2 * Fleet.TTL + SLACK);
        takeDown(redis, Fleet.SPAN);
        world.pass(dice.upTo(Fleet.TTL));
        trigger(other, dice.anyOf(Schedule.INDEXERS));
        world.pass(SLACK);
        check(second().isPresent(), "fallback blocked by an old crash");
    }

    /** A node of release 1.2 makes no statement, so its reservation lapses in MySQL like the lock of a run. */
    private void reservationIsLeftWithoutRedis() {
        Duration ttl = Duration.ofMillis(Fleet.TTL / MS);
        Write reservation = new Write(List.of(Reservation.FLEET), "", "", "old", "old", ttl, Optional.empty());
        var unused = mysql.write(reservation.relyingOnRedis(true));
        takeDown(redis, Fleet.SPAN);
        first().stop();
        holder.runLength = 100 * MS;
        world.pass(Fleet.TTL + SLACK);
        trigger(other, "b");
        world.pass(2 * SLACK);
        check(checker.commands().anyMatch(run -> run.indexer.equals("b")), "reservation outlasted its TTL");
    }

    private void takeDown(Server server, long time) {
        server.downUntil = world.now() + time;
        nodes.forEach(node -> node.unsubscribed(server));
    }

    @CanIgnoreReturnValue
    private SentTrigger trigger(Node node, String job) {
        SentTrigger trigger = new SentTrigger(job, "t" + world.now());
        node.trigger(trigger, false);
        return trigger;
    }

    private Command first() {
        return checker.commands().findFirst().orElseThrow();
    }

    private Optional<Command> second() {
        return checker.commands().skip(1).findFirst();
    }

    private void check(boolean holds, String fault) {
        if (!holds) {
            findings.fault(fault);
        }
    }
}
