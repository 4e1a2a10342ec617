package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.monitor.contention.Verdict.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Reports a job that is triggered again while its previous run is still in progress. */
final class OutlastsSchedule {
    /**
     * If fewer than one in this many trigger bursts arrive during a run, no change is recommended: the cause may be a
     * manual trigger or one slow run.
     */
    private static final int RARE = 20;

    /** The share of runs that must fit into the recommended interval. */
    private static final double MOST_RUNS = 0.95;

    /** The minimum number of completed runs needed to estimate the duration of a run. */
    private static final int ENOUGH_RUNS = 3;

    /** The intervals that may be recommended. Each divides an hour or a day evenly. */
    private static final int[] USUAL_MINUTES = {
        1, 2, 3, 4, 5, 6, 10, 12, 15, 20, 30, 60, 120, 180, 240, 360, 480, 720, 1440
    };

    private OutlastsSchedule() {}

    static List<Verdict> judge(Evidence evidence) {
        Optional<Quantiles> runs =
                evidence.durations().filter(ended -> ended.ascending().size() >= ENOUGH_RUNS);
        Optional<Duration> interval = evidence.interval();
        if (runs.isEmpty() || interval.isEmpty() || fits(runs.get(), interval.get())) {
            return List.of();
        }
        List<TriggerBurst> outlasted = evidence.outlasted();
        return outlasted.isEmpty() ? List.of() : List.of(verdict(outlasted, evidence, runs.get(), interval.get()));
    }

    /**
     * Whether the median run takes less than 80% of the interval. If so, triggers that arrived during a run are assumed
     * not to come from the schedule.
     */
    private static boolean fits(Quantiles runs, Duration interval) {
        return runs.median().multipliedBy(5).compareTo(interval.multipliedBy(4)) < 0;
    }

    private static Verdict verdict(List<TriggerBurst> outlasted, Evidence evidence, Quantiles runs, Duration interval) {
        Quantiles late = Quantiles.of(outlasted.stream()
                .flatMap(burst -> burst.skips().stream())
                .filter(evidence::late)
                .flatMap(skip -> skip.intoRun().stream())
                .toList());
        String seen = "%d of %d triggers arrived during a run, typically %s into it"
                .formatted(outlasted.size(), evidence.bursts().size(), TimeText.of(late.median()));
        boolean rare = outlasted.size() * RARE < evidence.bursts().size();
        return rare ? rarely(seen) : often(seen, runs, interval, late);
    }

    private static Verdict rarely(String seen) {
        return Verdict.normal(
                Kind.OUTLASTS_SCHEDULE, seen + ". This is rare. Set whenBusy: queue if no trigger may be skipped.");
    }

    private static Verdict often(String seen, Quantiles runs, Duration interval, Quantiles late) {
        Duration longEnough = longer(runs.at(MOST_RUNS), late.at(MOST_RUNS));
        Duration fits = longer(usualAbove(longEnough), usualAbove(interval.plus(TriggerBurst.WINDOW)));
        String text = "%s: the run outlasts the schedule. It is triggered every %s. %s Use an interval of %s."
                .formatted(seen, TimeText.of(interval), lengths(runs), TimeText.of(fits));
        return Verdict.change(Kind.OUTLASTS_SCHEDULE, Optional.of(fits), text);
    }

    private static String lengths(Quantiles runs) {
        return runs.many()
                ? "95%% of runs finish within %s, and the longest took %s."
                        .formatted(TimeText.atMost(runs.at(MOST_RUNS)), TimeText.of(runs.longest()))
                : "Of %d completed runs, the median took %s and the longest %s."
                        .formatted(runs.ascending().size(), TimeText.of(runs.median()), TimeText.of(runs.longest()));
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    /** The shortest interval longer than {@code length} that cron can express. Beyond a day, it is whole days. */
    private static Duration usualAbove(Duration length) {
        return IntStream.of(USUAL_MINUTES)
                .mapToObj(Duration::ofMinutes)
                .filter(usual -> usual.compareTo(length) > 0)
                .findFirst()
                .orElseGet(() -> Duration.ofDays(length.toDays() + 1));
    }
}
