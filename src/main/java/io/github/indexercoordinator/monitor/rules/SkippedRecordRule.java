package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.store.records.SkippedRecord;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reports shared records that are oversized or malformed. There is one problem for each kind of record. */
public final class SkippedRecordRule implements HealthRule {

    @Override
    public ProblemKind kind() {
        return ProblemKind.UNREADABLE_STATE;
    }

    @Override
    public void check(FleetSnapshot fleet, Findings findings) {
        problems(fleet.skipped()).forEach(findings::report);
    }

    /**
     * One problem for each kind of skipped record. Nodes also publish these, because some records are read by only one
     * node.
     */
    public static List<Problem> problems(List<SkippedRecord> skipped) {
        return skipped.stream()
                .collect(Collectors.groupingBy(SkippedRecord::kind, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(SkippedRecordRule::problem)
                .toList();
    }

    private static Problem problem(List<SkippedRecord> ofOneKind) {
        SkippedRecord first = ofOneKind.get(0);
        String more = ofOneKind.size() > 1 ? " (and " + (ofOneKind.size() - 1) + " more)" : "";
        return Problem.warning(
                ProblemKind.UNREADABLE_STATE,
                Subjects.RECORDS_PREFIX + first.kind(),
                "A shared record is skipped: " + first.description() + more,
                "Delete it, and check which other program writes to this store");
    }
}
