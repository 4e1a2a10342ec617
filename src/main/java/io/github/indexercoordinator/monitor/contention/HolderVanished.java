package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Begin;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Skip;
import io.github.indexercoordinator.monitor.contention.Verdict.Kind;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Reports runs that were taken over because their node was killed, disconnected or frozen, and interrupted runs that
 * were given up.
 */
final class HolderVanished {
    private HolderVanished() {}

    static List<Verdict> judge(Evidence evidence) {
        List<Verdict> verdicts = new ArrayList<>();
        evidence.timeline().begins().stream()
                .filter(Begin::takeover)
                .collect(Collectors.groupingBy(
                        begin -> begin.previousNode().orElse("a node"), TreeMap::new, Collectors.toList()))
                .entrySet()
                .forEach(gone -> verdicts.add(vanished(gone)));
        givenUp(evidence.timeline()).ifPresent(verdicts::add);
        return verdicts;
    }

    private static Verdict vanished(Map.Entry<String, List<Begin>> gone) {
        List<Begin> repeated = gone.getValue();
        Begin last = repeated.get(repeated.size() - 1);
        String text = ("%s disappeared during a run %s; %s took over at %s. Check for out-of-memory kills,"
                        + " restarts and network faults.")
                .formatted(gone.getKey(), times(repeated.size()), last.node(), time(last.at()));
        return Verdict.look(Kind.HOLDER_VANISHED, last.previousNode(), text);
    }

    private static Optional<Verdict> givenUp(JobTimeline timeline) {
        List<Skip> given = timeline.skips().stream()
                .filter(skip -> skip.reason() == SkipReason.GIVEN_UP)
                .toList();
        if (given.isEmpty()) {
            return Optional.empty();
        }
        Skip last = given.get(given.size() - 1);
        String text = ("An interrupted run was given up at %s and will not be repeated. Find out why it was"
                        + " interrupted, then trigger the job again.")
                .formatted(time(last.at()));
        return Optional.of(Verdict.look(Kind.HOLDER_VANISHED, last.holder(), text));
    }

    private static String times(int count) {
        return count == 1 ? "once" : count + " times";
    }

    private static String time(Instant at) {
        return at.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
