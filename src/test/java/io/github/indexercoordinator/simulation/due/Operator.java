package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MINUTE;
import static io.github.indexercoordinator.simulation.World.MS;
import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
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
import io.github.indexercoordinator.simulation.Dice;
import io.github.indexercoordinator.simulation.World;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates an operator who runs {@code pause}, {@code resume}, {@code silence}, {@code exec}, {@code release --force}
 * and {@code cancel}.
 */
final class Operator {
    private final History history;
    private final World world;
    private final Host shell;
    private final LockOperations locks;
    private final Silences silences;

    /** How the command under an {@code exec} ends. */
    enum Script {
        SUCCEEDS("the command succeeds"),
        FAILS("the command fails"),
        /** Like the documented deployment script. */
        FAILS_AND_PAUSES("the command pauses all jobs and fails"),
        /** The time counts from the call, so the process may still be waiting. */
        IS_KILLED("the exec is killed"),
        IS_REVOKED("its lock is revoked"),
        HANGS("the command hangs");

        final String words;

        Script(String words) {
            this.words = words;
        }

        static Script of(String words) {
            return Stream.of(values())
                    .filter(script -> script.words.equals(words))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("not the end of an exec: " + words));
        }
    }

    Operator(History history) {
        this.history = history;
        world = history.world;
        shell = new Host(world, "cli", world.dice("operator").anyOf(history.setup.machines));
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
                .onFailure(cause -> orderFailed("pause", job, cause));
    }

    void resume(String job) {
        locks.resume(job)
                .onSuccess(changed -> {
                    world.trace("RESUMED %s", job);
                    history.pauses.paused(
                            job, Duration.ZERO, changed.storeErrors().keySet());
                })
                .onFailure(cause -> orderFailed("resume", job, cause));
    }

    private void orderFailed(String command, String job, Throwable cause) {
        failed(command + " " + job, cause);
        history.pauses.failed(job, cause);
    }

    private void failed(String command, Throwable cause) {
        world.commandFailed(command, LockOperations.explain(cause));
    }

    /** Silences a subject that never has a problem, so that no expected message is muted. */
    void silence(Duration length) {
        silences.set(
                        "unused",
                        new Silences.Order(length, "operator", ""),
                        shell.wallClock().instant())
                .onSuccess(set -> history.facts.count("silences"))
                .onFailure(cause -> failed("silence", cause));
    }

    /** Revokes the job's lock, if it is held. */
    void revoke(String job) {
        locks.status(job)
                .onSuccess(status ->
                        status.holder().filter(holder -> !holder.revoked()).ifPresent(this::revoke))
                .onFailure(cause -> failed("release " + job, cause));
    }

    private void revoke(Holder holder) {
        revoker()
                .revoke(holder, /* now= */ false, "operator")
                .onSuccess(answer -> {
                    if (answer.revocation() instanceof LockOperations.Revocation.Revoked) {
                        world.trace("REVOKED %s of %s", holder.ownerToken(), holder.name());
                        history.facts.count("revocations");
                        stopped(holder.ownerToken());
                    } else if (answer.revocation() instanceof LockOperations.Revocation.Unconfirmed unconfirmed) {
                        world.commandFailed("release " + holder.name(), unconfirmed.explanation());
                    }
                })
                .onFailure(cause -> failed("release " + holder.name(), cause));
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
                    failed("cancel " + job, cause);
                    if (cause instanceof LockOperations.UnconfirmedException) {
                        // Counts as cancelled, because it takes effect once a node reads a store that has it.
                        history.dueRuns.cancelled(job);
                        history.problems.cancelled(job);
                    }
                });
    }

    /**
     * Runs an {@code exec}, unless the configuration lacks one of its locks.
     *
     * @param length when the script takes effect
     */
    void exec(String machine, String lockNames, long wait, long length, Script script) {
        Host host = new Host(world, shell.name, machine);
        Duration limit = Duration.ofMillis(wait / MS);
        List<String> names = List.of(lockNames.split(",", -1));
        List<String> members = history.jobs().stream()
                .filter(job -> history.settings(job).lockNames().contains(lockNames))
                .toList();
        if (lockNames.equals(DueAction.ALL_LOCKS)) {
            Exec.Order order = order(LockTarget.ofAll(history.configuration()), RunKind.DEPLOYMENT, limit);
            exec(host, Work.Kind.DEPLOYMENT, history.jobs(), order, length, script);
        } else if (history.jobs().containsAll(names)) {
            Work.Kind kind = names.size() == 1 ? Work.Kind.EXEC_OF_ONE_JOB : Work.Kind.EXEC_OF_SEVERAL;
            exec(host, kind, names, order(names, limit), length, script);
        } else if (!members.isEmpty()) {
            exec(host, Work.Kind.EXEC_OF_SEVERAL, members, order(names, limit), length, script);
        }
    }

    private Exec.Order order(List<String> names, Duration wait) {
        Configuration configuration = history.configuration();
        return order(LockTarget.of(configuration, names), LockTarget.execKind(configuration, names), wait);
    }

    private Exec.Order order(LockTarget target, RunKind kind, Duration wait) {
        return new Exec.Order(target, wait, wait, RunInfo.exec(shell.name, kind), /* resumes= */ false);
    }

    private void exec(Host host, Work.Kind kind, List<String> jobs, Exec.Order order, long length, Script script) {
        LockStores stores = history.stores.lockStores(host, Connection.Role.LOCKS);
        WorkHost workHost = new WorkHost(stores, Optional.empty(), host, host.clock(), world.random, host.context());
        Exec.Workload workload = new Exec.Workload() {
            private @Nullable Work work;

            @Override
            public Work start(LastRun run, GuardTerm first) {
                work = new Work(world, kind, jobs, order.target().locks(), host, run.ownerToken(), first);
                history.started(work);
                play(script, length, work);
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
        Exec exec = new Exec(order, workHost, new LedgerMemory(), host.wallClock(), host::newToken, workload);
        history.execs.put(host, exec);
        exec.run().onComplete(result -> {
            world.trace("EXEC of %s ended: %s", jobs, result);
            if (result.result() instanceof Exec.Result.Held) {
                history.facts.count("execs that timed out while waiting");
            }
            if (!(result.result() instanceof Exec.Result.Ended)) {
                world.commandFailed("exec " + jobs, result);
            }
            host.exit();
        });
        if (script == Script.IS_KILLED) {
            host.after(length, () -> history.kill(host));
        }
    }

    private void play(Script script, long length, Work work) {
        Dice dice = world.dice("script of " + work.jobs);
        switch (script) {
            case SUCCEEDS -> work.endAfter(length, Work.Outcome.SUCCEEDED);
            case IS_KILLED -> work.endAfter(length + MINUTE, Work.Outcome.SUCCEEDED);
            case FAILS -> work.endAfter(length, Work.Outcome.FAILED);
            case FAILS_AND_PAUSES ->
                world.after(length, () -> {
                    if (work.isRunning()) {
                        history.jobs().forEach(job -> pause(job, Duration.ofMinutes(1 + dice.below(4))));
                        work.endAfter(0, Work.Outcome.FAILED);
                    }
                });
            case IS_REVOKED -> {
                String job = dice.anyOf(work.jobs);
                world.after(length, () -> revoke(job));
                work.endAfter(length + MINUTE, Work.Outcome.SUCCEEDED);
            }
            case HANGS -> {}
        }
    }
}
