package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.UnprovenEndException;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.LedgerMemory;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.LockWaiter;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.UnusedRedis;
import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Future;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how {@code exec} requests wait for locks, in virtual time. The requests share only the store, as if each came
 * through a different node.
 */
final class ExecTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final VirtualTime time = new VirtualTime();
    private final Random random = new Random(1);
    private final SilenceableStore store =
            new SilenceableStore("redis", () -> time.now().toNanos() / 1000);

    @SuppressWarnings("NullAway.Init") // set before each test
    private Configuration configuration;

    @BeforeEach
    void configure(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("c.yaml"), """
                indexers:
                  price: { group: catalog, waitForChildren: 9s }
                  stock: { group: catalog, ttl: 40s }
                """);
        configuration = new ConfigurationLoader(UnusedRedis.VARIABLES, directory, List.of(), () -> "web1").load(file);
    }

    @ParameterizedTest
    @CsvSource({"report, report, 2000", "report, report, 10", "report, other report, 2000", "price, stock, 2000"})
    @Tag("gate")
    void waitingExecIsNotStarvedByALoopOfOtherExecs(String looping, String waiting, long workMillis) {
        loop(looping, Duration.ofMillis(workMillis));
        for (int round = 0; round < 6; round++) {
            time.advance(Duration.ofMillis(1 + random.nextInt(3000)));
            Future<Exec.Result> result = request(waiting, Duration.ofSeconds(3), workFor(Duration.ofMillis(100)))
                    .run();
            time.advance(Duration.ofSeconds(4));
            assertThat(result.result()).isInstanceOf(Exec.Result.Ended.class);
        }
    }

    @Test
    void reservationOfAWaiterThatLeftOnlyDelaysTheNextRequest() {
        var unused = request("report", Duration.ZERO, workFor(Duration.ofMillis(100)))
                .run();
        Exec waiter = request("report", MINUTE, workFor(MINUTE));
        Future<Exec.Result> cancelled = waiter.run();
        waiter.cancel();
        time.advance(Duration.ofMillis(200));
        Future<Exec.Result> next =
                request("report", Duration.ZERO, workFor(Duration.ZERO)).run();
        time.advance(LockWaiter.RESERVATION_TTL);
        assertThat(cancelled.result()).isInstanceOf(Exec.Result.GivenUp.class);
        assertThat(next.result()).isInstanceOf(Exec.Result.Ended.class);
    }

    @Test
    void unexpectedErrorAtCommandStartLeavesTheLockToExpire() {
        Future<Exec.Result> result = request("price", Duration.ZERO, (run, first) -> {
                    throw new OutOfMemoryError("unable to create native thread");
                })
                .run();
        assertThat(result.cause()).isInstanceOf(UnprovenEndException.class);
        assertThat(store.owner("price")).as("a process may have been started").isNotEmpty();
        time.advance(MINUTE.plusSeconds(1));
        assertThat(store.owner("price")).isEmpty();
    }

    @Test
    void failedCommandStartReleasesTheLockAtOnce() {
        Future<Exec.Result> result = request("price", Duration.ZERO, (run, first) -> {
                    throw new CommandStartException("no directory");
                })
                .run();
        assertThat(result.cause()).hasMessage("no directory");
        assertThat(store.owner("price")).isEmpty();
    }

    @Test
    void groupLockTakesItsTtlAndChildWaitFromItsJobs() {
        LockTarget group = LockTarget.of(configuration, List.of("group.catalog"));
        assertThat(group.locks()).containsExactly("group.catalog");
        assertThat(group.terms().ttl()).hasSeconds(40);
        assertThat(group.waitForChildren()).hasSeconds(9);
    }

    @Test
    void refusedResumeKeepsTheLocksOfTheCommandThatStillRuns() {
        String token = "web1:1:0000000000000000";
        store.running("price", token, Duration.ofSeconds(5), MINUTE);
        store.setLock("group.catalog", "script", MINUTE);

        Future<Exec.Result> result = resume("price", token).run();
        time.advance(Duration.ofSeconds(10));

        assertThat(result.result()).isInstanceOf(Exec.Result.Held.class);
        assertThat(store.owner("price")).isEqualTo(token);
    }

    @Test
    void cancelledResumeFreesTheLocks() {
        String token = "web1:1:0000000000000000";
        store.running("price", token, Duration.ofSeconds(5), MINUTE);
        store.setLock("group.catalog", "script", MINUTE);
        Exec resume = resume("price", token);
        Future<Exec.Result> result = resume.run();

        resume.cancel();
        time.advance(Duration.ofSeconds(1));

        assertThat(result.result()).isInstanceOf(Exec.Result.GivenUp.class);
        assertThat(store.owner("price")).isEmpty();
    }

    private void loop(String names, Duration work) {
        request(names, MINUTE, workFor(work)).run().onSuccess(released -> loop(names, work));
    }

    private Exec.Workload workFor(Duration duration) {
        ScriptedLauncher launcher = new ScriptedLauncher();
        launcher.onStart(command -> time.after(duration, () -> command.exit(0)));
        LockTarget any = LockTarget.of(configuration, List.of("any"));
        return (run, first) -> launcher.launch(any.command(run, List.of()), first, line -> {});
    }

    private Exec request(String names, Duration maxWait, Exec.Workload workload) {
        LockTarget target = LockTarget.of(configuration, List.of(names.split(" ")));
        Exec.Order order = new Exec.Order(target, maxWait, maxWait, RunInfo.exec("web1"), /* resumes= */ false);
        return exec(order, () -> OwnerToken.create("web1", 1, random), workload);
    }

    private Exec resume(String name, String token) {
        LockTarget target = LockTarget.of(configuration, List.of(name));
        Duration maxWait = Duration.ofSeconds(5);
        Exec.Order order = new Exec.Order(target, maxWait, maxWait, RunInfo.exec("web1"), /* resumes= */ true);
        return exec(order, () -> token, workFor(MINUTE));
    }

    private Exec exec(Exec.Order order, Supplier<String> tokens, Exec.Workload workload) {
        LockStores stores = new LockStores(List.of(new LockStores.Member(store, false, Duration.ofSeconds(1))));
        return new Exec(
                order,
                new WorkHost(stores, Optional.empty(), time, time, random, Runnable::run),
                new LedgerMemory(),
                () -> Instant.ofEpochMilli(time.now().toMillis()),
                tokens,
                workload);
    }

    @ParameterizedTest
    @CsvSource({"20, false", "300, true"})
    void callerIsWarnedIfTheResultCannotBeStored(long outageSeconds, boolean expected) {
        AtomicBoolean warned = new AtomicBoolean();
        Exec.Workload work = workFor(Duration.ofSeconds(5));
        Future<Exec.Result> result = request("price", MINUTE, new Exec.Workload() {
                    @Override
                    public GuardedProcess start(LastRun run, GuardTerm first) throws CommandStartException {
                        store.unreachable = true;
                        return work.start(run, first);
                    }

                    @Override
                    public void resultNotStored() {
                        warned.set(true);
                    }
                })
                .run();

        time.advance(Duration.ofSeconds(outageSeconds));
        store.unreachable = false;
        time.advance(MINUTE);

        assertThat(result.result()).isEqualTo(new Exec.Result.Ended(0, /* leaseLost= */ false));
        assertThat(warned.get()).isEqualTo(expected);
    }
}
