package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.monitor.fleet.LocalProblems;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.MemberRegistry;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.members.NodeReport;
import io.github.indexercoordinator.monitor.fleet.members.SettingsExchange;
import io.github.indexercoordinator.monitor.fleet.members.Succession;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the fleet's problems. It applies every {@link HealthRule} to a snapshot, and adds the problems that nodes
 * report in their heartbeats. The <em>reader</em> is the node or CLI command that took the snapshot.
 */
public final class HealthRules {
    /** Problems of equal severity are listed in this order, so causes come before their effects. */
    private static final List<HealthRule> ALL = List.of(
            new StoreDownRule(),
            new NoNodesRule(),
            new TooFewNodesRule(),
            new NodeGoneRule(),
            new NoEligibleNodeRule(),
            new DatabaseMismatchRule(),
            new ConfigMismatchRule(),
            new LedgerFaultRule(),
            new SkippedRecordRule(),
            new RestoredRunRule(),
            new OverlapRule(),
            new ExecFailedRule(),
            new LapsedLockRule(),
            new BlockedRule(),
            new InterruptedRule(),
            new FailingRule(),
            new KilledChildrenRule(),
            new UnexpectedOutputRule(),
            new HungRule(),
            new HungExecRule(),
            new OverdueRule(),
            new MissedRunRule(),
            new PingFailedRule(),
            new LongPauseRule());

    /** The problem kinds that both the rules and the nodes' heartbeats report. */
    private static final Set<ProblemKind> ALSO_LOCAL = Set.of(
            ProblemKind.STORE_DOWN,
            ProblemKind.DATABASE_MISMATCH,
            ProblemKind.CONFIG_MISMATCH,
            ProblemKind.UNREADABLE_STATE);

    /** The problem kinds for a job that does not start. They depend on when and where the job is expected to run. */
    private static final Set<ProblemKind> OF_AN_EXPECTATION = Set.of(
            ProblemKind.OVERDUE,
            ProblemKind.BLOCKED,
            ProblemKind.MISSED_RUN,
            ProblemKind.NO_NODES,
            ProblemKind.LONG_PAUSE);

    private HealthRules() {}

    /** The labels of the kinds that the rules report. Nodes add further kinds through {@link LocalProblems}. */
    public static List<String> kinds() {
        return ALL.stream().map(rule -> rule.kind().label()).distinct().toList();
    }

    /** Whether the problem describes a past event, which needs no reminders. */
    public static boolean isPastEvent(Problem problem) {
        return problem.is(ProblemKind.OVERLAP) || problem.is(ProblemKind.NODE_CRASHED);
    }

    /**
     * Whether this kind of problem can replace an earlier problem of the same subject, as {@code failing} replaces
     * {@code hung}. The earlier problem then ends as {@link Resolution#REPLACED}.
     */
    public static boolean canReplaceAnother(Problem problem) {
        return Resolutions.isSuccessor(problem);
    }

    /** Whether problems of this kind can come from a node's heartbeat. */
    static boolean isReportedByNodes(String kind) {
        return !kinds().contains(kind)
                || ProblemKind.ofLabel(kind).filter(ALSO_LOCAL::contains).isPresent();
    }

    /** Applies every rule, and adds the problems that nodes report about themselves. */
    public static HealthReport evaluate(FleetSnapshot fleet) {
        Results results = new Results();
        ALL.forEach(rule -> rule.check(fleet, results.of(rule.kind())));
        fleet.nodes()
                .ifPresent(nodes -> results.addReportedBy(nodes, fleet.stores().size() > 1));
        for (String job : jobsOfOtherNodes(fleet)) {
            kinds().forEach(kind -> results.unknown.add(new Problem.Key(kind, job)));
        }
        Succession succession = fleet.succession();
        for (String job : succession.expectedDifferently()) {
            OF_AN_EXPECTATION.forEach(kind -> results.withdraw(new Problem.Key(kind, job)));
        }
        if (lacksSettingsOfOtherNodes(fleet)) {
            results.unknownKinds.addAll(kinds());
        }
        fleet.observer().ifPresent(own -> {
            results.add(own);
            if (fleet.nodes().isEmpty()) {
                results.unknownKinds.addAll(own.kinds());
            }
        });
        List<Problem> problems = withSilences(results.problems.values(), fleet);
        Resolutions resolutions = new Resolutions(fleet, problems);
        return new HealthReport(
                fleet.at(),
                problems,
                Set.copyOf(results.unknownKinds),
                Set.copyOf(results.unknown),
                !fleet.hasQuorum(),
                !fleet.skippedNames(MemberRegistry.KIND).isEmpty(),
                withSilences(results.occurrences, fleet),
                resolutions::of,
                resolutions::cancelledBy,
                succession);
    }

    /** Marks the silenced problems, and sorts all of them, the most severe first. */
    private static List<Problem> withSilences(Collection<Problem> problems, FleetSnapshot fleet) {
        return problems.stream()
                .map(problem -> Optional.ofNullable(fleet.silences().get(problem.subject()))
                        .filter(silence -> silence.until().isAfter(fleet.at()))
                        .map(problem::withSilence)
                        .orElse(problem))
                .sorted(Comparator.comparing(Problem::severity).reversed())
                .toList();
    }

    /**
     * Whether a node has a different configuration while some published settings are unreadable. The reader then cannot
     * tell which jobs exist only on that node.
     */
    private static boolean lacksSettingsOfOtherNodes(FleetSnapshot fleet) {
        return !fleet.skippedNames(SettingsExchange.KIND).isEmpty()
                && fleet.liveNodes().stream()
                        .anyMatch(node -> !node.configuration()
                                .equals(fleet.configuration().hash()));
    }

    /** The jobs that only other nodes have while configurations differ. The reader cannot evaluate them. */
    private static List<String> jobsOfOtherNodes(FleetSnapshot fleet) {
        return fleet.nodes().stream()
                .flatMap(nodes -> nodes.settings().values().stream())
                .flatMap(settings -> settings.jobNames().stream())
                .filter(job -> !fleet.configuration().indexers().containsKey(job))
                .toList();
    }

    private static final class Results {
        private final Map<Problem.Key, Problem> problems = new LinkedHashMap<>();
        private final List<Problem> occurrences = new ArrayList<>();
        private final Set<String> unknownKinds = new HashSet<>();
        private final Set<Problem.Key> unknown = new HashSet<>();

        /** A node that is gone may still lack one of several stores. The only store is one that the reader reaches. */
        void addReportedBy(Membership nodes, boolean hasSeveralStores) {
            nodes.reports().forEach(this::add);
            Stream.concat(nodes.gone().stream(), nodes.uncertain().stream())
                    .flatMap(node -> node.report().stream())
                    .flatMap(report -> report.problems().stream())
                    .filter(problem -> hasSeveralStores || !problem.is(ProblemKind.STORE_DOWN))
                    .forEach(problem -> unknown.add(problem.key()));
        }

        void add(NodeReport report) {
            report.problems().forEach(problem -> problems.putIfAbsent(problem.key(), problem));
            unknownKinds.addAll(report.unknownKinds());
        }

        void withdraw(Problem.Key key) {
            problems.remove(key);
            unknown.add(key);
        }

        HealthRule.Findings of(ProblemKind kind) {
            return new HealthRule.Findings() {
                @Override
                public void report(Problem problem) {
                    problems.putIfAbsent(problem.key(), problem);
                }

                @Override
                public void occurred(Problem problem) {
                    occurrences.add(problem);
                }

                @Override
                public void unknown(String subject) {
                    unknown.add(new Problem.Key(kind, subject));
                }

                @Override
                public void unknownForAll() {
                    unknownKinds.add(kind.label());
                }
            };
        }
    }
}
