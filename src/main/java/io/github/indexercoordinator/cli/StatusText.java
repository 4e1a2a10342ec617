package io.github.indexercoordinator.cli;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.cli.TextTable.Cell;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.snapshot.Blockers;
import io.github.indexercoordinator.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.fleet.snapshot.JobStatus;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.LockStatus.State;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.lock.Retry;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.magento.watch.ViewBacklog;
import io.github.indexercoordinator.node.Servers;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Help.Ansi.Style;

/**
 * Words a fleet's status for a person: a table of the indexers, then one of the nodes.
 *
 * @param configuration what nodes should have
 */
public record StatusText(Configuration configuration, boolean coloured) {
    /**
     * Reads how the fleet is and words it. Fails when no lock store responds, or a name is unknown.
     *
     * @param named the indexers that are asked for; none: all
     */
    public static Future<List<String>> read(
            Configuration configuration, Servers servers, List<String> named, boolean coloured) {
        try {
            return new StatusReading(configuration, NamedIndexers.orEvery(named, configuration))
                    .read(servers)
                    .compose(fleet -> fleet.snapshot().isUnreadable()
                            ? Future.failedFuture("no lock store responds")
                            : Future.succeededFuture(new StatusText(configuration, coloured).lines(fleet)));
        } catch (CommandFailure unknown) {
            return Future.failedFuture(unknown);
        }
    }

    List<String> lines(FleetStatus fleet) {
        List<String> lines = new ArrayList<>();
        fleet.caveat().ifPresent(why -> lines.addAll(List.of(new Cell(why, Style.fg_red).styled(coloured), "")));
        lines.addAll(new ProblemsText(fleet, coloured).lines());
        lines.addAll(indexers(fleet).lines());
        lines.addAll(plans(fleet));
        lines.addAll(programs(fleet));
        lines.addAll(StoresText.lines(fleet));
        lines.addAll(nodes(fleet.snapshot()));
        return lines;
    }

    private TextTable indexers(FleetStatus fleet) {
        TextTable table = new TextTable(coloured);
        table.head("INDEXER", "STATE", "HOLDER", "LEFT", "LAST RUN");
        fleet.jobs()
                .forEach(job -> table.row(
                        Cell.plain(job.name()),
                        state(job, fleet),
                        Cell.plain(who(job.lock())),
                        Cell.plain(left(job.lock())),
                        Cell.plain(story(job, fleet) + life(job, fleet))));
        return table;
    }

    /** A line for each indexer of which there is something to say, after an empty one. */
    private List<String> plans(FleetStatus fleet) {
        List<String> lines = new ArrayList<>();
        fleet.jobs().stream()
                .flatMap(status -> plan(status.name(), fleet).stream())
                .forEach(lines::add);
        if (!lines.isEmpty()) {
            lines.add(0, "");
        }
        return lines;
    }

    private Optional<String> plan(String indexer, FleetStatus fleet) {
        List<String> parts = new ArrayList<>();
        settings(indexer)
                .schedule()
                .map(schedule -> schedule.next(fleet.at()))
                .ifPresent(slot -> parts.add("scheduled for " + EventText.clock(slot, fleet.at()) + ", in "
                        + TimeText.atMost(Duration.between(fleet.at(), slot))));
        List<String> others = configuration.reindexes(indexer).stream()
                .filter(other -> !other.equals(indexer))
                .toList();
        if (!others.isEmpty()) {
            parts.add("reindexes " + String.join(", ", others) + " too");
        }
        Optional.ofNullable(fleet.details().backlogs().get(indexer))
                .map(ViewBacklog::text)
                .ifPresent(parts::add);
        return parts.isEmpty() ? Optional.empty() : Optional.of(indexer + ": " + String.join("; ", parts));
    }

    /** Who has locks of names that are no indexers'; nothing where nobody has. */
    private List<String> programs(FleetStatus fleet) {
        if (fleet.details().programs().isEmpty()) {
            return List.of();
        }
        TextTable table = new TextTable(coloured);
        table.head("LOCK", "HOLDER", "FOR");
        fleet.details()
                .programs()
                .forEach(lock -> table.row(
                        Cell.plain(lock.name()),
                        Cell.plain(lock.holder().map(StatusText::program).orElse("-")),
                        Cell.plain(lock.holder()
                                .flatMap(Holder::intoRun)
                                .map(TimeText::of)
                                .orElse("-"))));
        List<String> lines = new ArrayList<>(table.lines());
        lines.add(0, "");
        return lines;
    }

    /** {@code php 4711 of www-data on web1}. */
    private static String program(Holder holder) {
        String program = holder.run().map(RunInfo::program).orElse("");
        return (program.isEmpty() ? "" : program + " on ") + HolderText.who(holder);
    }

    private static Cell state(JobStatus job, FleetStatus fleet) {
        if (job.lock().revokedBy().isPresent()) {
            return new Cell("stopping", Style.fg_yellow);
        }
        State state = job.lock().state();
        if (state == State.IDLE
                && fleet.problems().stream()
                        .map(Problem::key)
                        .anyMatch(new Problem.Key("overdue", job.name())::equals)) {
            return new Cell("overdue", Style.fg_red);
        }
        Style style =
                switch (state) {
                    case RUNNING -> Style.fg_green;
                    case PAUSED, WAITING, UNKNOWN -> Style.fg_yellow;
                    case FAILING -> Style.fg_red;
                    case IDLE -> Style.reset;
                };
        return new Cell(state.label(), style);
    }

    private static String who(LockStatus lock) {
        return lock.revokedBy()
                .map(by -> lock.ledger().last().info().node())
                .or(() -> lock.holder().map(held -> held.node().orElse("'" + held.owner() + "'")))
                .orElse("-");
    }

    private static String left(LockStatus lock) {
        return lock.holder()
                .map(holder -> holder.left().map(TimeText::atMost).orElse("no expiry"))
                .or(() -> lock.pausedFor().map(TimeText::atMost))
                .orElse("-");
    }

    private static String story(JobStatus job, FleetStatus fleet) {
        LockStatus lock = job.lock();
        Optional<String> blocker = new Blockers(fleet.snapshot()).of(job);
        boolean heldByOtherRun = lock.holder()
                .filter(held -> held.run().isEmpty() && held.node().isPresent())
                .isPresent();
        String waiting = lock.waiting()
                .map(run -> waiting(run, fleet.at())
                        + blocker.map(other -> ", behind " + other).orElse(""))
                .or(() -> blocker.filter(other -> heldByOtherRun).map(other -> "; locked by " + other))
                .orElse("");
        String retry =
                lock.holder().isEmpty() && Retry.outstanding(lock.ledger()).isPresent() ? "; a retry is pending" : "";
        return run(lock, fleet.at()) + retry + waiting + pause(lock);
    }

    private static String life(JobStatus job, FleetStatus fleet) {
        return job.signOfLife()
                .filter(sign -> fleet.partial().isEmpty())
                .map(sign -> "; " + sign.text())
                .orElse("");
    }

    private IndexerSettings settings(String indexer) {
        return requireNonNull(configuration.indexers().get(indexer));
    }

    private static String waiting(Ledger.Request run, Instant now) {
        String since = run.at() == 0 ? "" : " for " + ago(run.at(), now);
        return "; " + (run.trigger().isEmpty() ? "one more run" : run.trigger()) + " queued" + since;
    }

    private static String run(LockStatus lock, Instant now) {
        LastRun last = lock.ledger().last();
        RunInfo run = last.info();
        if (last.fence() == 0 || run.neverStarted()) {
            return "none known";
        }
        if (!run.kind().countsAsResult()) {
            String holder =
                    run.kind() == RunKind.HOLD ? run.program() : run.kind().description();
            return "locked by " + holder + " on " + run.node() + " " + ago(run.startedAt(), now) + " ago";
        }
        String exec = run.kind() == RunKind.EXEC ? "exec " : "";
        if (!run.outcome().isEmpty()) {
            boolean told = run.detail().isEmpty() || run.failures().times() > 0; // above the table
            String why = told ? "" : " (" + run.detail() + ")";
            String where = run.outcome().equals("succeeded") ? "" : " on " + run.node();
            return exec + run.outcome() + why + where + " " + ago(run.endedAt(), now) + " ago after "
                    + TimeText.of(Duration.ofMillis(Math.max(0, run.endedAt() - run.startedAt())));
        }
        String begun = exec + "started " + ago(run.startedAt(), now) + " ago";
        return lock.holder().flatMap(Holder::run).isPresent()
                ? begun
                : begun + " on " + run.node()
                        + (lock.holders().isEmpty() ? ", current state unknown" : ", no result was recorded");
    }

    private static String ago(long millis, Instant now) {
        return TimeText.of(Duration.between(Instant.ofEpochMilli(millis), now));
    }

    private static String pause(LockStatus lock) {
        Pause pause = lock.ledger().pause();
        String why = pause.reason().isEmpty() ? "" : ": " + pause.reason();
        return lock.pausedFor()
                .map(left -> "; paused by " + pause.by() + " for " + TimeText.atMost(left) + why)
                .orElse("");
    }

    private List<String> nodes(FleetSnapshot fleet) {
        if (fleet.nodes().isEmpty()) {
            return Servers.shared(configuration) ? List.of("", "The list of nodes is unavailable.") : List.of();
        }
        if (fleet.liveNodes().isEmpty()) {
            return List.of();
        }
        TextTable table = new TextTable(coloured);
        table.head("NODE", "VERSION", "CONFIGURATION");
        fleet.liveNodes()
                .forEach(node -> table.row(
                        Cell.plain(node.name()), Cell.plain(node.version()), configuration(node.configuration())));
        List<String> lines = new ArrayList<>(List.of(""));
        lines.addAll(table.lines());
        if (!fleet.nodes().get().complete()) {
            lines.add("Version 0.1 nodes cannot be listed while Redis is down.");
        }
        fleet.nodes()
                .get()
                .uncertain()
                .forEach(node -> lines.add(Terminal.text(node.name()
                        + (fleet.hasSkippedHeartbeat(node.name())
                                ? " has an unreadable heartbeat."
                                : " has not sent a heartbeat since the store outage."))));
        return lines;
    }

    private Cell configuration(String hash) {
        if (hash.isEmpty()) {
            return Cell.plain("unknown");
        }
        return hash.equals(configuration.hash()) || !configuration.settings().isHashComparable()
                ? Cell.plain(hash)
                : new Cell(hash + ", which differs from " + configuration.hash() + " here", Style.fg_yellow);
    }

    /** Words for a person in what the lock stores differ: nothing where they agree, or there is only one. */
    private static final class StoresText {
        private StoresText() {}

        /** Set off from what stands before; empty when there is nothing to say. */
        static List<String> lines(FleetStatus fleet) {
            List<String> lines = new ArrayList<>();
            fleet.jobs().forEach(job -> difference(job.lock()).ifPresent(lines::add));
            if (!lines.isEmpty()) {
                lines.replaceAll(Terminal::text);
                lines.add(0, "");
            }
            return lines;
        }

        /** {@code price: held by web2 in redis, free in mysql}. */
        private static Optional<String> difference(LockStatus lock) {
            Map<String, List<String>> stores = new LinkedHashMap<>();
            lock.holders()
                    .forEach((store, holder) -> stores.computeIfAbsent(
                                    holder.map(held -> "held by " + HolderText.who(held))
                                            .orElse("free"),
                                    first -> new ArrayList<>())
                            .add(store));
            return stores.size() < 2
                    ? Optional.empty()
                    : Optional.of(lock.name() + ": "
                            + stores.entrySet().stream()
                                    .map(same -> same.getKey() + " in " + String.join(" and ", same.getValue()))
                                    .collect(Collectors.joining(", ")));
        }
    }
}
