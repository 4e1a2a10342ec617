package io.github.indexercoordinator.indexer;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.MaskFile;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.GuardedProcess.Ending;
import io.github.indexercoordinator.lock.LedgerMemory;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.testing.BrokenLog;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.UnusedRedis;
import io.github.indexercoordinator.testing.VirtualTime;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.Future;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Throws an exception or an {@code Error} at each step of a run or an {@code exec}, in virtual time. */
final class InternalErrorTest {
    private static final Duration TTL = Duration.ofMinutes(1);
    private static final Duration WORK = Duration.ofSeconds(15);

    private final VirtualTime time = new VirtualTime();
    private final InstantSource wallClock = () -> Instant.EPOCH.plus(time.now());
    private final Random random = new Random(1);
    private final SilenceableStore store =
            new SilenceableStore("redis", () -> time.now().toNanos() / 1000);
    private final LockStores stores = new LockStores(
            List.of(new LockStores.Member(faulty(LockStore.class, store), false, Duration.ofSeconds(1))));
    private final ScriptedLauncher launcher = new ScriptedLauncher();
    private final RunPermits permits = new RunPermits(() -> 1);
    private final List<String> replies = new ArrayList<>();
    private final List<String> releases = new ArrayList<>();
    private final Configuration configuration;

    private String faultyStep = "";
    private int faultsLeft = 1;
    private boolean throwsError;

    InternalErrorTest(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(
                folder.resolve("c.yaml"), "jobs: { price: { command: [work], onInterrupt: repeat } }");
        configuration = new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1").load(file);
        launcher.onStart(command -> time.after(WORK, () -> command.exit(0)));
    }

    @ParameterizedTest
    @CsvSource({
        "requiredStore, succeeded",
        "LockStore.read, succeeded",
        "LockStore.write, succeeded",
        "lock-won, failed",
        "reply, succeeded",
        "RunPlans.of, failed",
        "RunPlan.begin, failed",
        "RunPlan.ended, failed",
        "RunPlan.indexChanges, failed",
        "Archive.closeOutput, failed",
        "dependents, failed",
        "released, succeeded",
        "Archive.end, succeeded"
    })
    void runHasAResultAndFreesItsWorkerAfterAnException(String step, String outcome) {
        JobWorker worker = trigger(step);

        time.advance(WORK.multipliedBy(2));

        assertThat(faultsLeft).isZero();
        assertThat(replies).hasSize(1);
        assertThat(outcome()).isEqualTo(outcome);
        assertThat(store.owner("price")).isEmpty();
        assertIsFree(worker);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CommandLauncher.launchInBackground",
                "GuardedProcess.aboutToKillChildren",
                "GuardedProcess.ended"
            })
    void lockOfAProcessThatMayExistIsLeftToExpire(String step) {
        JobWorker worker = trigger(step);

        time.advance(TTL.minusSeconds(1));
        assertThat(store.owner("price")).isNotEmpty();
        assertThat(outcome()).isEmpty();

        time.advance(TTL);
        assertThat(outcome()).as("the takeover").isEqualTo("succeeded");
        assertIsFree(worker);
    }

    @ParameterizedTest
    @CsvSource({
        "lock-won, interrupted succeeded",
        "reply, succeeded",
        "RunPlans.of, interrupted succeeded",
        "RunPlan.begin, interrupted succeeded",
        "RunPlan.ended, interrupted succeeded",
        "RunPlan.indexChanges, succeeded",
        "Archive.closeOutput, succeeded",
        "dependents, succeeded",
        "released, succeeded",
        "Archive.end, succeeded"
    })
    void errorKeepsAKnownOutcomeAndOtherwiseInterruptsTheRun(String step, String outcomes) {
        throwsError = true;
        try (BrokenLog log = new BrokenLog()) {
            JobWorker worker = trigger(step);

            time.advance(WORK.multipliedBy(3));

            assertThat(log.standardError()).contains("NoClassDefFoundError: " + step);
            assertThat(releases).containsExactly(outcomes.split(" ", -1));
            assertThat(outcome()).isEqualTo("succeeded");
            assertThat(store.owner("price")).isEmpty();
            assertIsFree(worker);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "RunPlan.indexChanges, 0, succeeded",
        "Archive.closeOutput, 0, succeeded",
        "Archive.closeOutput, 3, failed"
    })
    void persistentErrorAfterTheWorkKeepsTheRunsOutcome(String step, int exitCode, String outcome) {
        throwsError = true;
        faultsLeft = Integer.MAX_VALUE;
        launcher.onStart(command -> time.after(WORK, () -> command.exit(exitCode)));
        JobWorker worker = trigger(step);

        time.advance(WORK.plusSeconds(1));

        assertThat(store.owner("price")).isEmpty();
        time.advance(TTL.multipliedBy(2));
        assertThat(releases).containsExactly(outcome);
        assertIsFree(worker);
    }

    @ParameterizedTest
    @ValueSource(strings = {"heartbeat sent", "heartbeat answered"})
    void failingHeartbeatMetricDoesNotStopLeaseRenewal(String step) {
        faultsLeft = Integer.MAX_VALUE;
        launcher.onStart(command -> time.after(TTL.multipliedBy(2), () -> command.exit(0)));
        JobWorker worker = trigger(step);

        time.advance(TTL.multipliedBy(3));

        assertThat(releases).containsExactly("succeeded");
        assertIsFree(worker);
    }

    @Test
    void lockIsReleasedIfTheRunCannotBeCreated() {
        throwsError = true;
        JobWorker worker = trigger("output clock");

        assertThat(faultsLeft).isZero();
        assertThat(store.owner("price")).isEmpty();
        assertThat(outcome()).isEqualTo("interrupted");
        time.advance(WORK.multipliedBy(2));
        assertThat(releases).containsExactly("succeeded");
        assertIsFree(worker);
    }

    @Test
    void exitCodeOfASingleCommandIsKeptAfterAnError() {
        throwsError = true;
        Ending withCutOutput = new Ending(0, /* byItself= */ true, /* killedChildren= */ false, /* outputCut= */ true);
        launcher.onStart(command -> time.after(WORK, () -> command.end(withCutOutput)));
        JobWorker worker = trigger("Archive.markPartial");

        time.advance(WORK.multipliedBy(3));

        assertThat(faultsLeft).isZero();
        assertThat(releases).containsExactly("succeeded");
        assertIsFree(worker);
    }

    @Test
    void runThatAnErrorKeepsInterruptingIsGivenUp() {
        throwsError = true;
        faultsLeft = Integer.MAX_VALUE;
        JobWorker worker = trigger("RunPlan.begin");

        time.advance(TTL.minusSeconds(1));

        assertThat(releases).containsExactly("interrupted", "interrupted", "interrupted");
        assertThat(outcome()).isEqualTo("given-up");
        assertIsFree(worker);
    }

    @ParameterizedTest
    @CsvSource({
        "Workload.onRunEvent, interrupted",
        "Workload.exited, succeeded",
    })
    void persistentErrorInAnExecFreesItsLocks(String step, String outcome) {
        throwsError = true;
        faultsLeft = Integer.MAX_VALUE;
        try (BrokenLog log = new BrokenLog()) {
            Future<Exec.Result> result = exec(step, Optional.empty());

            time.advance(WORK.plusSeconds(1));

            assertThat(result.cause()).hasMessage(step);
            assertThat(log.standardError()).contains("NoClassDefFoundError: " + step);
            assertThat(outcome()).isEqualTo(outcome);
            assertThat(store.owner("price")).isEmpty();
        }
    }

    @Test
    void runWhoseFailureCannotBeRecordedIsGivenUp() {
        faultsLeft = Integer.MAX_VALUE;
        JobWorker worker = trigger("Archive.closeOutput");

        time.advance(TTL.multipliedBy(6));

        assertThat(outcome()).isEqualTo("given-up");
        assertIsFree(worker);
    }

    @Test
    void triggerIsSkippedIfEveryRaceFails() {
        faultsLeft = Integer.MAX_VALUE;
        JobWorker worker = trigger("LockStore.write");

        time.advance(WORK);

        assertThat(replies).containsExactly("unavailable");
        assertIsFree(worker);
    }

    @ParameterizedTest
    @CsvSource({
        "LockStore.read, ''",
        "Workload.waiting, ''",
        "Workload.onRunEvent, failed",
        "Workload.exited, failed",
        "Workload.hasResult, failed"
    })
    void execFailsAndFreesItsLocksAfterAnException(String step, String outcome) {
        store.setLock("price", "script", Duration.ofSeconds(2));

        Future<Exec.Result> result = exec(step, Optional.empty());
        time.advance(WORK.multipliedBy(2));

        assertThat(result.cause()).hasMessage(step);
        assertThat(outcome()).isEqualTo(outcome);
        assertThat(store.owner("price")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"LockStore.read", "Workload.onRunEvent", "Workload.start"})
    void resumedExecKeepsTheLocksOfItsRunningCommand(String step) {
        String token = newToken();
        store.running("price", token, Duration.ofSeconds(5), TTL);

        Future<Exec.Result> result = exec(step, Optional.of(token));
        time.advance(TTL.minusSeconds(1));

        assertThat(result.cause()).hasMessageContaining(step);
        assertThat(store.owner("price")).isEqualTo(token);
        time.advance(Duration.ofSeconds(2));
        assertThat(store.owner("price")).isEmpty();
    }

    @Test
    void errorInARepeatedReleaseFreesTheWorker() {
        JobWorker worker = trigger("");
        store.unreachable = true;
        time.advance(WORK.plusSeconds(1));

        faultyStep = "LockStore.write";
        store.unreachable = false;
        time.advance(WORK);

        assertThat(store.owner("price")).isEmpty();
        assertIsFree(worker);
    }

    @Test
    void commandThatCannotBeStoppedIsLeftToItsGuard() throws Exception {
        launcher.onStart(command -> {});

        trigger("GuardedProcess.stop").interrupt();
        time.advance(TTL.minusSeconds(1));

        assertThat(launcher.next().terms())
                .as("the guard's deadline is not extended")
                .hasSize(1);
        assertThat(store.owner("price")).isNotEmpty();
    }

    @Test
    void execStoresTheResultThatItHasReported() {
        Future<Exec.Result> result = exec("", Optional.empty());
        time.advance(WORK.minusSeconds(1));

        faultyStep = "LockStore.write";
        time.advance(WORK);

        assertThat(result.cause()).hasMessage("LockStore.write");
        assertThat(outcome()).isEqualTo("succeeded");
    }

    private void assertIsFree(JobWorker worker) {
        assertThat(worker.status().getString("state")).isEqualTo("idle");
        assertThat(permits.acquire("another job", () -> {})).isTrue();
        assertThat(worker.stop().succeeded()).isTrue();
    }

    private String outcome() {
        return new LockOperations(stores)
                .status("price")
                .result()
                .ledger()
                .last()
                .info()
                .outcome()
                .label();
    }

    private JobWorker trigger(String step) {
        JobWorker worker =
                new JobWorker(requireNonNull(configuration.indexers().get("price")), resources(), time, Runnable::run);
        faultyStep = step;
        worker.trigger(new Trigger("price", Optional.of("t-1"), "test"), reply -> {
            replies.add(reply.getString("reason"));
            reach("reply");
        });
        return worker;
    }

    private Future<Exec.Result> exec(String step, Optional<String> resumed) {
        faultyStep = step;
        LockTarget target = LockTarget.of(configuration, List.of("price"));
        return new Exec(
                        new Exec.Order(target, WORK, WORK, RunInfo.exec("web1"), resumed.isPresent()),
                        new WorkHost(stores, Optional.empty(), time, time, random, Runnable::run),
                        new LedgerMemory(),
                        wallClock,
                        () -> resumed.orElseGet(this::newToken),
                        faulty(
                                Exec.Workload.class,
                                (run, first) -> launcher.launch(target.command(run, List.of()), first, line -> {})))
                .run();
    }

    private RunResources resources() {
        BootClock outputClock = () -> {
            reach("output clock");
            return time.now();
        };
        JobPeers peers = new JobPeers(
                permits,
                job -> {
                    reach("dependents");
                    return List.of();
                },
                () -> Future.failedFuture("unknown"),
                JobPeers.none().youngerNodeMayRun(),
                List::of,
                List::of,
                job -> {
                    reach("requiredStore");
                    return Optional.empty();
                });
        return new RunResources(
                "web1",
                stores,
                faulty(
                        CommandLauncher.class,
                        (command, term, output) ->
                                faulty(GuardedProcess.class, launcher.launch(command, term, output))),
                time,
                wallClock,
                this::publish,
                new EventJson("web1"),
                store -> {
                    reach("heartbeat sent");
                    return () -> reach("heartbeat answered");
                },
                this::newToken,
                random,
                lock -> lock,
                Duration.ofHours(1),
                /* hears= */ false,
                0,
                new RunOutputs(
                        outputClock, faulty(RunOutputs.Archive.class, RunOutputs.Archive.NONE), configuration.output()),
                new Redactor(),
                anyJob -> CompletableFuture.completedFuture(MaskFile.NONE),
                Optional.empty(),
                faulty(RunPlans.class, this::plan),
                RunTracker.NONE,
                peers,
                /* hostIsClosing= */ () -> false);
    }

    /**
     * Wraps the plan only for faults in its own steps, because a run does not recognize a wrapped plan as a single
     * command.
     */
    private RunPlan plan(RunStart run, IndexerSettings job) {
        RunPlan plan = RunPlans.ONE_COMMAND.of(run, job);
        return faultyStep.startsWith("RunPlan.") ? faulty(RunPlan.class, plan) : plan;
    }

    private void publish(CoordinatorEvent event, boolean publishedByStore) {
        if (event instanceof CoordinatorEvent.Released released) {
            releases.add(released.outcome().label());
        }
        reach(event.name());
    }

    private String newToken() {
        return OwnerToken.create("web1", 1, random);
    }

    /** Makes each method of an interface a step that can fail. */
    private <T> T faulty(Class<T> type, T real) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    reach(type.getSimpleName() + "." + method.getName());
                    return method.getName().equals("equals") ? proxy == arguments[0] : method.invoke(real, arguments);
                }));
    }

    private void reach(String step) {
        if (step.equals(faultyStep) && faultsLeft > 0) {
            faultsLeft--;
            if (throwsError) {
                throw new NoClassDefFoundError(step);
            }
            throw new IllegalStateException(step);
        }
    }
}
