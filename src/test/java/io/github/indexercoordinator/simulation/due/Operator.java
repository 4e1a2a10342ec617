package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MINUTE;
import static io.github.indexercoordinator.simulation.World.SECOND;
import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.indexer.Canceller;
import io.github.indexercoordinator.indexer.Exec;
import io.github.indexercoordinator.indexer.LockTarget;
import io.github.indexercoordinator.indexer.Revoker;
import io.github.indexercoordinator.indexer.WorkHost;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.lock.LedgerMemory;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.monitor.fleet.Silences;
import io.github.indexercoordinator.simulation.World;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Simulates an operator who runs {@code pause}, {@code resume}, {@code silence}, {@code exec}, {@code release --force}
 * and {@code cancel}.
 */
final class Operator {
    private static final Duration DEPLOYMENT_WAIT = Duration.ofMinutes(20);
    /** A wait so short that it often times out while a job is still running. */
    private static final Duration IMPATIENT_WAIT = Duration.ofSeconds(3);

    private final History history;
    private final World world;
    private final Host shell;
    private final LockOperations locks;
    private final Silences silences;

    /** How the command under an {@code exec} ends. */
    enum Script {
        SUCCEEDS,
        FAILS,
        /** The command pauses all jobs before it fails, like the documented deployment script. */
        FAILS_AND_PAUSES,
        /** The {@code exec} process is killed, while it waits or while the command runs. */
        IS_KILLED,
        IS_REVOKED,
        HANGS
    }

    Operator(History history) {
        this.history = history;
        world = history.world;
        shell = new Host(world, "cli", history.anyMachine());
        List<Connection> connections = history.stores.connect(shell, Connection.Role.POLLS);
        locks = new LockOperations(history.stores.lockStores(connections));
        silences = new Silences(new SharedRecords(List.copyOf(connections), history.stores.quorum));
    }

    void pause(String job, Duration length) {
        locks.pause(job, new Pause.Order(length, "operator", ""))
                .onSuccess(changed -> {
                    world.trace("PAUSED %s for %s", job, length);
                    history.facts.count("pauses");
                    history.pauses.paused(job, length, changed.storeErrors().keySet());
                })
                .onFailure(cause -> history.pauses.failed(job, cause));
    }

    void resume(String job) {
        locks.resume(job)
                .onSuccess(changed -> {
                    world.trace("RESUMED %s", job);
                    history.pauses.paused(
                            job, Duration.ZERO, changed.storeErrors().keySet());
                })
                .onFailure(cause -> history.pauses.failed(job, cause));
    }

    /** Silences a subject that never has a problem, so that no expected message is muted. */
    void silence(Duration length) {
        silences.set(
                        "unused",
                        new Silences.Order(length, "operator", ""),
                        shell.wallClock().instant())
                .onSuccess(set -> history.facts.count("silences"));
    }

    /** Revokes the job's lock, if it is held. */
    void revoke(String job) {
        locks.status(job)
                .onSuccess(status ->
                        status.holder().filter(holder -> !holder.revoked()).ifPresent(this::revoke));
    }

    private void revoke(Holder holder) {
        revoker().revoke(holder, /* now= */ false, "operator").onSuccess(answer -> {
            if (answer.revocation() instanceof LockOperations.Revocation.Revoked) {
                world.trace("REVOKED %s of %s", holder.ownerToken(), holder.name());
                history.facts.count("revocations");
                stopped(holder.ownerToken());
            }
        });
    }

    private void stopped(String token) {
        history.facts.withToken(token).ifPresent(work -> work.stoppedByOperatorAt = world.now());
    }

    private Revoker revoker() {
        return new Revoker(history.configuration(), locks, new EventJson(shell.name), shell.wallClock());
    }

    void cancel(String job) {
        new Canceller(locks, revoker(), missed -> Future.succeededFuture(false))
                .cancel(job, "operator")
                .onSuccess(result -> {
                    world.trace("CANCELLED %s", job);
                    history.facts.count("cancellations");
                    result.stopped().ifPresent(answer -> stopped(answer.event().holderOwner()));
                    history.dueRuns.cancelled(job);
                    history.problems.cancelled(job);
                })
                .onFailure(cause -> {
                    if (cause instanceof LockOperations.UnconfirmedException) {
                        // Counts as cancelled, because it takes effect once a node reads a store that has it.
                        world.trace("CANCELLED %s in a minority of the stores", job);
                        history.dueRuns.cancelled(job);
                        history.problems.cancelled(job);
                    }
                });
    }

    void deploy(Script script) {
        Duration wait = history.isHealthy() || world.chance(0.8) ? DEPLOYMENT_WAIT : IMPATIENT_WAIT;
        Exec.Order order = order(LockTarget.ofAll(history.configuration()), RunKind.DEPLOYMENT, wait);
        exec(Work.Kind.DEPLOYMENT, history.jobs(), order, script);
    }

    void exec(List<String> jobs, Script script) {
        Work.Kind kind = jobs.size() == 1 ? Work.Kind.EXEC_OF_ONE_JOB : Work.Kind.EXEC_OF_SEVERAL;
        exec(kind, jobs, order(jobs, Duration.ofMinutes(world.random.nextInt(3))), script);
    }

    /** Locks the first group of this job, if it has one. */
    void execGroupOf(String job, Script script) {
        history.settings(job).groups().stream().findFirst().ifPresent(group -> {
            List<String> members = history.jobs().stream()
                    .filter(member -> history.settings(member).groups().contains(group))
                    .toList();
            Exec.Order order = order(List.of(IndexerSettings.lockName(group)), Duration.ofMinutes(1));
            exec(Work.Kind.EXEC_OF_SEVERAL, members, order, script);
        });
    }

    private Exec.Order order(List<String> names, Duration wait) {
        Configuration configuration = history.configuration();
        return order(LockTarget.of(configuration, names), LockTarget.execKind(configuration, names), wait);
    }

    private Exec.Order order(LockTarget target, RunKind kind, Duration wait) {
        return new Exec.Order(target, wait, wait, RunInfo.exec(shell.name, kind), /* resumes= */ false);
    }

    private void exec(Work.Kind kind, List<String> jobs, Exec.Order order, Script script) {
        world.trace("EXEC %s %s %s", kind, jobs, script);
        Host host = new Host(world, shell.name, history.anyMachine());
        LockStores stores = history.stores.lockStores(host, Connection.Role.LOCKS);
        WorkHost workHost = new WorkHost(stores, Optional.empty(), host, host.clock(), world.random, host.context());
        Exec.Workload workload = new Exec.Workload() {
            private @Nullable Work work;

            @Override
            public Work start(LastRun run, GuardTerm first) {
                work = new Work(world, kind, jobs, order.target().locks(), host, run.ownerToken(), first);
                history.started(work);
                play(script, work);
                return work;
            }

            @Override
            public void leaseLost(Lease.Loss how) {
                history.exclusion.leaseLost(requireNonNull(work).token);
            }

            @Override
            public void resultNotStored() {
                history.dueRuns.reportedToCaller(requireNonNull(work));
            }
        };
        new Exec(order, workHost, new LedgerMemory(), host.wallClock(), host::newToken, workload)
                .run()
                .onComplete(result -> {
                    world.trace("EXEC of %s ended: %s", jobs, result);
                    if (result.result() instanceof Exec.Result.Held) {
                        history.facts.count("execs that timed out while waiting");
                    }
                    host.exit();
                });
        if (script == Script.IS_KILLED) {
            host.after(world.upTo(MINUTE), () -> history.kill(host));
        }
    }

    private void play(Script script, Work work) {
        long length = SECOND + world.upTo(history.isHealthy() || world.chance(0.7) ? 80 * SECOND : 5 * MINUTE);
        switch (script) {
            case SUCCEEDS, IS_KILLED -> work.endAfter(length, Work.Outcome.SUCCEEDED);
            case FAILS -> work.endAfter(length, Work.Outcome.FAILED);
            case FAILS_AND_PAUSES ->
                world.after(length, () -> {
                    if (work.isRunning()) {
                        history.jobs().forEach(job -> pause(job, Duration.ofMinutes(1 + world.random.nextInt(4))));
                        work.endAfter(0, Work.Outcome.FAILED);
                    }
                });
            case IS_REVOKED -> {
                String job = work.jobs.get(world.random.nextInt(work.jobs.size()));
                world.after(length, () -> revoke(job));
                work.endAfter(length + MINUTE, Work.Outcome.SUCCEEDED);
            }
            case HANGS -> {}
        }
    }
}
