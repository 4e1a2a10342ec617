package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.monitor.contention.JobTimeline.End;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Skip;
import io.github.indexercoordinator.monitor.contention.Verdict.Kind;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Derives the verdicts (diagnoses for the operator) from a job's timeline. Several rules count <em>bursts</em>, which
 * are groups of triggers that arrived within a few seconds. Has no side effects.
 */
public final class Verdicts {
    /** Each rule returns the verdicts of one kind, or none if it does not apply. */
    private static final List<Function<Evidence, List<Verdict>>> RULES = List.of(
            Verdicts::failing,
            OutlastsSchedule::judge,
            Verdicts::tooOften,
            HolderVanished::judge,
            Verdicts::noStore,
            Verdicts::foreignHolder,
            Verdicts::revoked,
            NeverWins::judge,
            Verdicts::sameMoment,
            Verdicts::paused);

    /** Skips due to {@code minInterval} are not reported if they affect fewer than one in this many bursts. */
    private static final int RARE = 20;

    private Verdicts() {}

    /** Returns the verdicts, most important first. The list is never empty. */
    public static List<Verdict> on(JobTimeline timeline) {
        return on(new Evidence(timeline));
    }

    static List<Verdict> on(Evidence evidence) {
        List<Verdict> verdicts = RULES.stream()
                .flatMap(rule -> rule.apply(evidence).stream())
                .sorted(Comparator.comparing(Verdict::level))
                .toList();
        if (verdicts.stream().anyMatch(verdict -> verdict.kind() == Kind.FAILING)) {
            // A verdict that all is normal would be misleading next to a failure.
            return verdicts.stream()
                    .filter(verdict -> verdict.level() != Verdict.Level.NORMAL)
                    .toList();
        }
        return verdicts.isEmpty() ? List.of(nothing(Totals.of(evidence.timeline()))) : verdicts;
    }

    private static Verdict nothing(Totals totals) {
        if (totals.tries() == 0) {
            return Verdict.normal(Kind.QUIET, "No triggers were recorded in this period.");
        }
        return totals.skipped() == 0
                ? Verdict.normal(Kind.QUIET, "Nothing was skipped; there is nothing to change.")
                : Verdict.normal(
                        Kind.UNREMARKABLE,
                        "Skipped attempts: %d of %d. No change is needed.".formatted(totals.skipped(), totals.tries()));
    }

    /** Reports that the latest completed runs failed, regardless of how the triggers were handled. */
    private static List<Verdict> failing(Evidence evidence) {
        List<End> failed = new ArrayList<>();
        for (End end : evidence.timeline().ends()) {
            if (end.outcome().succeeded()) {
                failed.clear();
            } else if (end.completed()) {
                failed.add(end);
            }
        }
        if (failed.isEmpty()) {
            return List.of();
        }
        String text = failed.size() == 1
                ? "Its last run failed."
                : "Its last %d runs failed, the first at %s."
                        .formatted(failed.size(), failed.get(0).at().truncatedTo(ChronoUnit.SECONDS));
        String why = " Run \"logs %s\" to see the output."
                .formatted(evidence.timeline().indexer());
        return List.of(Verdict.look(Kind.FAILING, Optional.empty(), text + why));
    }

    /** Reports triggers that were skipped during a pause. */
    private static List<Verdict> paused(Evidence evidence) {
        long paused = evidence.timeline().skips().stream()
                .filter(skip -> skip.reason() == SkipReason.PAUSED)
                .count();
        return paused == 0
                ? List.of()
                : List.of(Verdict.normal(
                        Kind.PAUSED,
                        "Skips during a pause: %d. Run status to see whether the job is still paused."
                                .formatted(paused)));
    }

    /** Reports skips because an external program, such as a wrapper script, held the lock. */
    private static List<Verdict> foreignHolder(Evidence evidence) {
        long foreign = evidence.timeline().skips().stream()
                .filter(Skip::byExternalHolder)
                .count();
        if (foreign == 0) {
            return List.of();
        }
        String text = ("Skips because an external program held the lock: %d. Move that program's work to trigger"
                        + " or exec. If it is no longer running, remove its lock with release.")
                .formatted(foreign);
        return List.of(Verdict.look(Kind.FOREIGN_HOLDER, Optional.empty(), text));
    }

    /** Reports skips because the lock was revoked. Nothing starts until the revoked lease expires. */
    private static List<Verdict> revoked(Evidence evidence) {
        long skips = evidence.timeline().skips().stream().filter(Skip::revoked).count();
        if (skips == 0) {
            return List.of();
        }
        String text = ("%s because the lock was revoked. Nothing starts until the revoked lease expires. No action"
                        + " is needed.")
                .formatted(skips == 1 ? "1 skip" : skips + " skips");
        return List.of(Verdict.normal(Kind.REVOKED, text));
    }

    /** Reports the normal case: several nodes are triggered at once, and one of them runs the job. */
    private static List<Verdict> sameMoment(Evidence evidence) {
        long covered =
                evidence.timeline().skips().stream().filter(Skip::covered).count();
        long early =
                evidence.timeline().skips().stream().filter(evidence::early).count();
        if (early * 2 <= covered) {
            return List.of();
        }
        String text = ("Skips because another node had just started the run: %d of %d. This is normal when several"
                        + " nodes receive the same trigger.")
                .formatted(early, covered);
        return List.of(Verdict.normal(Kind.SAME_MOMENT, text));
    }

    /** Reports skips because no lock store was available. */
    private static List<Verdict> noStore(Evidence evidence) {
        List<Skip> skips = evidence.timeline().skips().stream()
                .filter(skip -> skip.reason() == SkipReason.UNAVAILABLE)
                .toList();
        if (skips.isEmpty()) {
            return List.of();
        }
        List<String> nodes = skips.stream().map(Skip::node).distinct().sorted().toList();
        // Truncated to the minute, so that all jobs affected by one outage get the same text.
        Instant first = skips.get(0).at().truncatedTo(ChronoUnit.MINUTES);
        Instant last = skips.get(skips.size() - 1).at().truncatedTo(ChronoUnit.MINUTES);
        return List.of(Verdict.look(
                Kind.NO_STORE,
                Optional.of(nodes.get(0)).filter(node -> nodes.size() == 1),
                "Did not run %s: no lock store was available to %s. Check the lock stores and the network connection."
                        .formatted(
                                first.equals(last) ? "at " + first : "between " + first + " and " + last,
                                String.join(", ", nodes))));
    }

    /**
     * Reports triggers without an id that arrived after a run had finished, but within {@code minInterval} of its
     * start.
     */
    private static List<Verdict> tooOften(Evidence evidence) {
        long refused = evidence.bursts().stream().filter(Verdicts::tooSoon).count();
        if (refused == 0 || refused * RARE < evidence.bursts().size()) {
            return List.of();
        }
        String text = ("Triggers within minInterval of the previous start: %d of %d. Trigger less often, shorten"
                        + " minInterval, or give each trigger an id (trigger --slot).")
                .formatted(refused, evidence.bursts().size());
        return List.of(Verdict.change(Kind.TOO_OFTEN, Optional.empty(), text));
    }

    private static boolean tooSoon(TriggerBurst burst) {
        return !burst.served()
                && burst.skips().stream()
                        .anyMatch(skip -> skip.reason() == SkipReason.DUPLICATE
                                && skip.triggerId().isEmpty());
    }
}
