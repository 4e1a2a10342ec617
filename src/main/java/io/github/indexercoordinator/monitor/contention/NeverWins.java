package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Begin;
import io.github.indexercoordinator.monitor.contention.Verdict.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Reports a node that often competed for a job's lock and never won it, if pure chance would explain that with a
 * probability below 1%. A <em>race</em> is a burst of triggers in which several nodes tried to start the same run.
 */
final class NeverWins {
    private static final double SIGNIFICANCE_LEVEL = 0.01;
    private static final Duration SLOW_START = Duration.ofSeconds(1);

    private NeverWins() {}

    static List<Verdict> judge(Evidence evidence) {
        List<TriggerBurst> races = evidence.bursts().stream()
                .filter(burst -> burst.served() && burst.racers().size() > 1)
                .toList();
        Set<String> winners =
                evidence.timeline().begins().stream().map(Begin::node).collect(Collectors.toSet());
        Set<String> losers = new TreeSet<>();
        races.forEach(race -> losers.addAll(race.racers()));
        losers.removeAll(winners);
        return losers.stream()
                .filter(node -> chance(node, races) < SIGNIFICANCE_LEVEL)
                .map(node -> verdict(node, races, evidence))
                .toList();
    }

    /** The probability that a node loses all its races if every participant is equally likely to win. */
    private static double chance(String node, List<TriggerBurst> races) {
        return races.stream()
                .map(TriggerBurst::racers)
                .filter(racers -> racers.contains(node))
                .mapToDouble(racers -> 1 - 1.0 / racers.size())
                .reduce(1, (one, other) -> one * other);
    }

    private static Verdict verdict(String node, List<TriggerBurst> races, Evidence evidence) {
        long lost = races.stream().filter(race -> race.racers().contains(node)).count();
        String text = "%s has raced %d times and never won.%s".formatted(node, lost, behind(node, evidence))
                + " This matters only if %s should share the work.".formatted(node);
        return Verdict.look(Kind.NEVER_WINS, Optional.of(node), text);
    }

    private static String behind(String node, Evidence evidence) {
        List<Duration> delays = evidence.skipsWithRunAge().stream()
                .filter(skip -> skip.node().equals(node) && evidence.early(skip))
                .flatMap(skip -> skip.intoRun().stream())
                .toList();
        return delays.isEmpty() ? "" : behind(Quantiles.of(delays).median());
    }

    private static String behind(Duration delay) {
        String why = delay.compareTo(SLOW_START) < 0
                ? "it is slower than the other nodes or has more latency to Redis"
                : "check its clock and its crontab";
        return " It typically arrives %s after the winner: %s.".formatted(TimeText.fine(delay), why);
    }
}
