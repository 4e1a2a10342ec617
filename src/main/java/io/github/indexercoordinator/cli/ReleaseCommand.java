package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LockOperations.Revocation;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.run.Revoker;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code release}: takes a lock from whoever holds it. */
@Command(
        name = "release",
        description = {
            "Takes a lock away from its holder. The holder notices at its next heartbeat and ends its run, which nobody repeats."
                    + " The lock is free when its time is over.",
            "Without --force it only shows who holds the lock. Exit code 75: somebody else got the lock meanwhile, and nothing was done."
        })
final class ReleaseCommand extends Subcommand implements Callable<Integer> {
    @Parameters(
            arity = "0..1",
            paramLabel = "INDEXER",
            description = "Whose lock. Also one that a program has, app_lock:NAME.")
    private String indexer = "";

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description =
                    "Instead of an indexer: the lock of a group, as exec may hold it; of a run, all that it holds.")
    private String group = "";

    @Option(names = "--force", description = "Do it. Without this nothing is changed.")
    private boolean force;

    @Option(
            names = "--now",
            description = "Free the lock at once. What the holder still does, if it lives, overlaps with the next run.")
    private boolean now;

    ReleaseCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        if (indexer.isEmpty() == group.isEmpty()) {
            throw misused("name one indexer, or a --group=GROUP");
        }
        Configuration configuration = root.configuration();
        String name = name(configuration);
        try (StoreSession session = StoreSession.open(configuration, root.host().clock())) {
            LockStatus status = session.ask(servers -> servers.operations().status(name));
            status.silent()
                    .forEach((store, why) -> note(store + " does not respond (" + why
                            + "); a lock that is held in it alone stays: release again once it does"));
            List<Holder> holders = holders(status);
            if (holders.isEmpty()) {
                say(name + " is free; nothing to release");
            }
            for (Holder holder : holders) {
                release(session, configuration, holder);
            }
        }
        return ExitCode.DONE.value();
    }

    private String name(Configuration configuration) throws CommandFailure {
        if (LockKeys.isChosen(indexer)) {
            return indexer;
        }
        if (group.isEmpty()) {
            return NamedIndexers.check(List.of(indexer), configuration).get(0);
        }
        NamedIndexers.checkGroups(List.of(group), configuration);
        return IndexerSettings.lockName(group);
    }

    /** Who holds the lock in several stores counts once. */
    private static List<Holder> holders(LockStatus status) {
        Map<String, Holder> holders = new LinkedHashMap<>();
        status.holders().values().forEach(seen -> seen.ifPresent(held -> holders.putIfAbsent(held.owner(), held)));
        return List.copyOf(holders.values());
    }

    private void release(StoreSession session, Configuration configuration, Holder holder) throws Exception {
        String held = HolderText.line(holder) + HolderText.run(holder);
        if (!force) {
            throw misused(held + "; to take the lock away and end what it protects, add --force");
        }
        say(held);
        if (holder.revoked() && !now) {
            return;
        }
        if (now) {
            say("--now frees it at once: what its holder still does, if it lives, overlaps with the next run"
                    + " until the holder notices");
        }
        Revoker.Answer answer = session.ask(servers -> new Revoker(
                        configuration,
                        servers.operations(),
                        new EventJson(configuration.node()),
                        InstantSource.system())
                .revoke(holder, now, Operator.of(configuration)));
        if (answer.revocation() instanceof Revocation.Unchanged unchanged) {
            throw new CommandFailure(ExitCode.HELD, unchanged(holder, unchanged.now()));
        }
        say(done(holder, answer.event().free()));
    }

    private static String unchanged(Holder before, LockStatus now) {
        boolean same =
                now.holder().filter(held -> held.owner().equals(before.owner())).isPresent();
        return (same
                        ? "nothing was done, for this lock ends only with its holder: "
                        : "nothing was done, for the lock changed hands meanwhile: ")
                + now.holder().map(HolderText::line).orElse(before.name() + " is free");
    }

    private static String done(Holder holder, boolean free) {
        if (!free) {
            return "revoked: " + HolderText.who(holder)
                    + " ends its work at its next heartbeat, and nobody repeats it; " + holder.name() + " is free "
                    + HolderText.in(holder);
        }
        return "deleted: " + holder.name() + " is free"
                + (holder.foreign() && holder.node().isEmpty()
                        ? "; if that program still works, the next run overlaps with it"
                        : "");
    }
}
