package io.github.indexercoordinator.store.redis;

import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.event.FrequentRuns;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStore.Lock;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.store.link.HealthCheck;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.link.RedisScript;
import io.github.indexercoordinator.store.link.ServerRun;
import io.vertx.core.Future;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Locks and ledgers in Redis. Writes have a connection of their own, so that a heartbeat never waits behind the reads
 * that a flood of triggers causes. May be used from any thread.
 */
public final class RedisLockStore implements LockStore {
    /** The store's name. With Redlock, each server's number is appended. */
    public static final String NAME = "redis";

    private static final RedisScript STORE = RedisScript.ofResource("/lua/store.lua");

    private static final RedisScript LOOK_EACH = RedisScript.ofResource("/lua/look-each.lua");

    private static final RedisScript SWEEP_LEASES = RedisScript.ofResource("/lua/sweep-leases.lua");

    private static final RedisScript PROBE = RedisScript.ofResource("/lua/probe.lua");

    /** Longer than a year, so that even a yearly job's last run is still recorded when its next run is overdue. */
    public static final Duration LEDGER_RETENTION = Duration.ofDays(400);

    private static final int LEDGER_INDEX = 2;
    private static final int FIRST_LOCK_INDEX = 3;

    private final String name;
    private final RedisLink writes;
    private final RedisLink reads;
    private final RedisKeys keys;
    private final ServerRun server;

    /** @param reads may be the same connection as {@code writes} in a process that receives no flood of triggers */
    public RedisLockStore(RedisLink writes, RedisLink reads, RedisKeys keys) {
        this(NAME, writes, reads, keys, new ServerRun(ServerRun.Policy.OBSERVED_RESTARTS, keys.dataMarker()));
    }

    /** @param server inspects the server on each new connection of both links */
    public RedisLockStore(String name, RedisLink writes, RedisLink reads, RedisKeys keys, ServerRun server) {
        this.name = name;
        this.writes = writes;
        this.reads = reads;
        this.keys = keys;
        this.server = server;
    }

    /** The health check for a connection that writes locks. */
    public static HealthCheck<RedisLink.Scripts> writeCheck(RedisKeys keys) {
        List<String> probed = List.of(keys.lock("#probe"), keys.ledger("#probe"), keys.history(), keys.dataMarker());
        return new HealthCheck<>(
                scripts -> scripts.run(PROBE, probed, List.of("0")),
                scripts -> scripts.run(PROBE, probed, List.of("1")));
    }

    @Override
    public Duration timeSinceDataLoss() {
        return Collections.min(List.of(server.sinceDataLoss().orElse(FOREVER), timeSinceMove()));
    }

    @Override
    public Future<Duration> dataAge() {
        return server.dataAge(reads::runConfirmed).map(age -> Collections.min(List.of(age, timeSinceMove())));
    }

    private Duration timeSinceMove() {
        return Collections.min(
                List.of(writes.sinceMove().orElse(FOREVER), reads.sinceMove().orElse(FOREVER)));
    }

    @Override
    public boolean isConfirmedDown() {
        return writes.isConfirmedDown();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean publishesEvents() {
        return true;
    }

    @Override
    public Future<View> read(List<String> names) {
        return reads.run(STORE, keys(names), List.of(Integer.toString(names.size())))
                .map(answer -> view(answer, names));
    }

    /** In a cluster, the namespace puts the keys of all jobs into one slot, so one script can read them. */
    @Override
    public List<Future<View>> readEach(List<String> names) {
        List<String> scriptKeys = new ArrayList<>();
        for (String job : names) {
            scriptKeys.add(keys.ledger(job));
            scriptKeys.add(keys.lock(job));
        }
        scriptKeys.add(keys.leases());
        Future<Response> replies = reads.run(LOOK_EACH, scriptKeys, List.of()).map(Objects::requireNonNull);
        return IntStream.range(0, names.size())
                .mapToObj(i -> replies.map(all -> view(all.get(i), List.of(names.get(i)))))
                .toList();
    }

    @Override
    public Future<View> write(Write write) {
        List<String> scriptKeys = keys(write.names());
        List<String> arguments = new ArrayList<>(List.of(
                Integer.toString(write.names().size()),
                write.expectedLedger(),
                write.newLedger(),
                write.ownerToken(),
                write.newOwner(),
                Long.toString(write.ttl().toMillis()),
                Long.toString(ledgerRetention(write).toSeconds())));
        scriptKeys.add(write.event()
                .filter(event -> FrequentRuns.includes(event.json()))
                .map(event -> FrequentRuns.stream(keys.history(), event.job()))
                .orElseGet(() -> keys.history(write.names().get(0))));
        scriptKeys.add(EventNames.results(
                keys.history(),
                write.event().map(LockEvent::job).orElse(write.names().get(0))));
        if (write.names().stream().anyMatch(LockKeys::isChosen)) {
            scriptKeys.add(keys.held());
        }
        write.event().ifPresent(event -> {
            JobRecordEntry result = event.forRecord()
                    .map(published -> JobRecordEntry.ofResult(published.event(), published.json()))
                    .orElse(JobRecordEntry.NONE);
            arguments.addAll(List.of(
                    event.name(),
                    event.onlyAfterLockWon() ? "1" : "",
                    keys.channel(event.name(), event.job()),
                    keys.tag().addTo(event.json()),
                    Integer.toString(keys.maxEntries()),
                    Long.toString(keys.keep().toMillis()),
                    Long.toString(result.score()),
                    result.text(),
                    event.ownerToken()));
        });
        RedisLink.Scripts scripts = write.acquires() ? writes::runConfirmed : writes::run;
        return scripts.run(STORE, scriptKeys, arguments)
                .onFailure(writes::verify)
                .map(answer -> answer != null && answer.size() == 2
                        ? viewAfterWrite(answer, write)
                        : view(answer, write.names()));
    }

    @Override
    public Future<List<String>> namedSocketLocks() {
        return reads.send(Request.cmd(Command.ZRANGE).arg(keys.held()).arg(0).arg(-1))
                .map(held -> held == null
                        ? List.of()
                        : held.stream()
                                .map(key -> keys.locks().chosenOf(key.toString()))
                                .flatMap(Optional::stream)
                                .toList());
    }

    @Override
    public Future<Void> deleteExpiredSocketLocks() {
        return reads.run(SWEEP_LEASES, List.of(keys.leases()), List.of()).mapEmpty();
    }

    private static Duration ledgerRetention(Write write) {
        return LockKeys.isChosen(write.names().get(0))
                ? write.ttl().plus(SOCKET_LOCK_LEDGER_RETENTION)
                : LEDGER_RETENTION;
    }

    private List<String> keys(List<String> names) {
        List<String> all = new ArrayList<>(names.size() + 4);
        all.add(keys.ledger(names.get(0)));
        names.forEach(name -> all.add(keys.lock(name)));
        all.add(keys.leases());
        return all;
    }

    /** The script does not list the locks after a write that has acquired or released all of them. */
    private static View viewAfterWrite(Response answer, Write write) {
        Lock now = write.acquires() ? new Lock(write.ownerToken(), Optional.of(write.ttl())) : Lock.FREE;
        return new View(
                true,
                answer.get(1).toLong(),
                write.newLedger(),
                write.names().stream().map(name -> now).toList());
    }

    private static View view(@Nullable Response answer, List<String> names) {
        if (answer == null) {
            throw new IllegalStateException("unexpected empty response from store.lua");
        }
        List<Lock> locks = new ArrayList<>(names.size());
        for (int i = FIRST_LOCK_INDEX; i < answer.size(); i += 2) {
            String owner = answer.get(i).toString();
            long left = answer.get(i + 1).toLong();
            // PTTL is -1 for a lock without an expiry, and 0 in a lock's last millisecond.
            boolean expires = !owner.isEmpty() && left >= 0;
            locks.add(new Lock(owner, expires ? Optional.of(Duration.ofMillis(left)) : Optional.empty()));
        }
        return new View(
                answer.get(0).toInteger() == 1,
                answer.get(1).toLong(),
                answer.get(LEDGER_INDEX).toString(),
                locks);
    }

    @Override
    public Future<Void> close() {
        return Future.join(writes.close(), reads.close()).mapEmpty();
    }
}
