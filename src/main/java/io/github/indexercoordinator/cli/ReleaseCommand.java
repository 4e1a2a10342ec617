package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.StoreSession;
import io.github.indexercoordinator.cli.text.HolderText;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.indexer.Revoker;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LockOperations.Revocation;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.poll.FleetReader;
import io.github.indexercoordinator.node.Servers;
import io.vertx.core.Future;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code release}: revokes a lock from its holder. */
@Command(
        name = "release",
        description = {
            "Revokes a lock.",
            "The holder stops its run at its next heartbeat, and the run is not"
                    + " repeated. The lock becomes free when the holder's processes have exited, or when its lease expires.",
            "Without --force, only shows the holder. Exits with 75 without a change if the lock has a new"
                    + " holder by then."
        })
final class ReleaseCommand extends Subcommand implements Callable<Integer> {
    @Parameters(arity = "0..1", paramLabel = "JOB", description = "A job, or a named socket lock as app_lock:NAME.")
    private String indexer = "";

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "Revoke this group's lock. If a run holds it, all of that run's locks are revoked.")
    private String group = "";

    @Option(names = "--force", description = "Required to revoke the lock.")
    private boolean force;

    @Option(
            names = "--now",
            description = "Free the lock immediately. If the holder is still running, two runs may overlap.")
    private boolean now;

    ReleaseCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        if (indexer.isEmpty() == group.isEmpty()) {
            throw usageError("specify either one job or --group=GROUP");
        }
        Configuration configuration = root.configuration();
        String name = name(configuration);
        try (StoreSession session = StoreSession.open(configuration, root.host().clock())) {
            LockStatus status =
                    session.ask(servers -> servers.stores().operations().status(name));
            status.storeErrors()
                    .forEach((store, why) -> note(store + " is unavailable (" + why
                            + "); a lock held only there remains, so check the lock again when it is back"));
            List<Holder> holders = holders(status);
            if (holders.isEmpty()) {
                say(name + " is free; nothing to release");
            }
            List<Holder> removed = group.isEmpty() || !force || holders.isEmpty()
                    ? List.of()
                    : session.ask(servers -> removedJobsOf(holders, configuration, servers));
            for (Holder holder : removed) {
                release(session, configuration, holder);
            }
            // The run may have stopped by now, and a different run may hold the group's lock.
            List<Holder> remaining = removed.isEmpty()
                    ? holders
                    : heldBy(
                            holders,
                            session.ask(servers -> servers.stores().operations().status(name)));
            for (Holder holder : remaining) {
                release(session, configuration, holder);
            }
        }
        return ExitCode.DONE.value();
    }

    private String name(Configuration configuration) throws Exception {
        if (LockKeys.isChosen(indexer)) {
            return indexer;
        }
        if (group.isEmpty()) {
            return NamedIndexers.stoppable(indexer, configuration, root.host().clock());
        }
        NamedIndexers.checkGroups(List.of(group), configuration);
        return IndexerSettings.lockName(group);
    }

    /** Returns the lock's holders. An owner that holds the lock in several stores is listed once. */
    private static List<Holder> holders(LockStatus status) {
        Map<String, Holder> holders = new LinkedHashMap<>();
        status.holders().values().forEach(seen -> seen.ifPresent(held -> holders.putIfAbsent(held.ownerToken(), held)));
        return List.copyOf(holders.values());
    }

    /**
     * Returns the locks of removed jobs that have the same owner as one of these holders. {@link Revoker} finds only
     * configured jobs.
     */
    private static Future<List<Holder>> removedJobsOf(
            List<Holder> holders, Configuration configuration, Servers servers) {
        FleetReader reader = new FleetReader(configuration, FleetSources.of(servers.stores()));
        return reader.read(List.of())
                .compose(fleet -> reader.addRemovedJobs(fleet, List.of()))
                .map(fleet -> fleet.removed().stream()
                        .flatMap(job -> heldBy(holders, job.lock()).stream())
                        .toList());
    }

    /** Returns the holders of {@code lock} whose owner token matches one of {@code owners}. */
    private static List<Holder> heldBy(List<Holder> owners, LockStatus lock) {
        return holders(lock).stream()
                .filter(holder -> owners.stream().map(Holder::ownerToken).anyMatch(holder.ownerToken()::equals))
                .toList();
    }

    private void release(StoreSession session, Configuration configuration, Holder holder) throws Exception {
        String held = HolderText.line(holder) + HolderText.run(holder);
        if (!force) {
            throw usageError(held + "; to revoke the lock and stop the run, add --force");
        }
        say(held);
        if (holder.revoked() && !now) {
            return;
        }
        if (now) {
            say("--now frees the lock immediately: if the holder is still running, two runs may overlap");
        }
        Revoker.Answer answer = session.ask(servers -> new Revoker(
                        configuration,
                        servers.stores().operations(),
                        new EventJson(configuration.node()),
                        InstantSource.system())
                .revoke(holder, now, Operator.of(configuration)));
        if (answer.revocation() instanceof Revocation.Unchanged unchanged) {
            throw new CommandFailure(ExitCode.HELD, unchanged(holder, unchanged.now()));
        }
        if (answer.revocation() instanceof Revocation.Unconfirmed unconfirmed) {
            throw new CommandFailure(ExitCode.UNAVAILABLE, unconfirmed.explanation());
        }
        say(done(holder, answer.event().free()));
    }

    private static String unchanged(Holder before, LockStatus now) {
        boolean same = now.holder()
                .filter(held -> held.ownerToken().equals(before.ownerToken()))
                .isPresent();
        return (same
                        ? "nothing was changed, because only the holder can release this lock: "
                        : "nothing was changed, because the lock has changed hands: ")
                + now.holder().map(HolderText::line).orElse(before.name() + " is free");
    }

    private static String done(Holder holder, boolean free) {
        if (!free) {
            return "revoked: " + holder.displayName()
                    + " stops the run without a retry; " + holder.name()
                    + " is free when it has stopped, at the latest "
                    + HolderText.in(holder);
        }
        return "deleted: " + holder.name() + " is free"
                + (holder.external() ? "; if that program is still running, the next run overlaps with it" : "");
    }
}
