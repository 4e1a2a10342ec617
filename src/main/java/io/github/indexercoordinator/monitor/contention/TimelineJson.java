package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.monitor.contention.CountedSkips.Pair;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Begin;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Skip;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the statistics and verdicts of one job's timeline. */
final class TimelineJson {
    /** The upper bounds of the histogram's buckets. One further bucket has no upper bound. */
    private static final List<Duration> BUCKET_BOUNDS = List.of(
            Duration.ofSeconds(1),
            Duration.ofSeconds(5),
            Duration.ofSeconds(15),
            Duration.ofMinutes(1),
            Duration.ofMinutes(5),
            Duration.ofMinutes(15),
            Duration.ofHours(1),
            Duration.ofHours(4));

    private static final Comparator<Pair> BY_NAMES = Comparator.comparing(Pair::node)
            .thenComparing(Pair::reason)
            .thenComparing(pair -> pair.holder().orElse(""));

    private final Evidence evidence;
    private final JobTimeline timeline;
    private final Totals totals;

    TimelineJson(JobTimeline timeline) {
        this.timeline = timeline;
        evidence = new Evidence(timeline);
        totals = Totals.of(timeline);
    }

    JsonObject write(int maxSkips) {
        return new JsonObject()
                .put("indexer", timeline.indexer())
                .put("tries", totals.tries())
                .put("won", sum(totals.won()))
                .put("skipped", totals.skipped())
                .put("skippedWithoutNode", totals.skippedWithoutNode())
                .put("queued", sum(totals.queued()))
                .put(
                        "wonAfterWaiting",
                        timeline.begins().stream().filter(Begin::waited).count())
                .put("share", share(totals.skipped(), totals.tries()))
                .put("reasons", counts(totals.reasons()))
                .put("hosts", hosts())
                .put("waits", waits())
                .put("perHour", perHour())
                .put("intervalMs", evidence.interval().map(Duration::toMillis).orElse(null))
                .put("runs", runs())
                .put("intoRun", intoRun())
                .put("verdicts", verdicts())
                .put(
                        "lastSkips",
                        timeline.newestSkips().stream().limit(maxSkips).collect(toJson()));
    }

    JsonObject skipPeriods(int maxPerReason) {
        return new SkipPeriods(evidence).json(maxPerReason);
    }

    /** The dashboard's initial data for the job, which live events then update. */
    JsonObject past() {
        JsonArray skips = new JsonArray();
        hours().forEach(hour -> skips.add(hour.skipped()));
        return new JsonObject()
                .put("events", new JsonArray(timeline.newestRuns()))
                .put("skips", skips)
                .put("lastSkip", timeline.newestSkips().stream().findFirst().orElse(null));
    }

    private JsonArray hosts() {
        Map<String, Long> skipped = totals.skippedByNode();
        TreeSet<String> nodes = new TreeSet<>(skipped.keySet());
        nodes.addAll(totals.won().keySet());
        nodes.addAll(totals.queued().keySet());
        return nodes.stream()
                .map(node -> host(node, skipped.getOrDefault(node, 0L)))
                .collect(toJson());
    }

    private JsonObject host(String node, long skipped) {
        long won = totals.won().getOrDefault(node, 0L);
        long queued = totals.queued().getOrDefault(node, 0L);
        return new JsonObject()
                .put("node", node)
                .put("tries", won + skipped + queued)
                .put("won", won)
                .put("skipped", skipped)
                .put("queued", queued)
                .put("share", share(skipped, won + skipped + queued));
    }

    private JsonArray waits() {
        Comparator<Map.Entry<Pair, Long>> mostFirst = Map.Entry.comparingByValue(Comparator.reverseOrder());
        return totals.skips().entrySet().stream()
                .sorted(mostFirst.thenComparing(Map.Entry::getKey, BY_NAMES))
                .map(entry -> new JsonObject()
                        .put("node", entry.getKey().node())
                        .put("holder", entry.getKey().holder().orElse(null))
                        .put("reason", entry.getKey().reason())
                        .put("count", entry.getValue()))
                .collect(toJson());
    }

    private JsonArray perHour() {
        return hours().stream()
                .map(hour -> new JsonObject()
                        .put("hour", hour.hour().toString())
                        .put("won", hour.won())
                        .put("skipped", hour.skipped()))
                .collect(toJson());
    }

    /**
     * The counts of one hour (UTC), or of the part of it that lies within the period.
     *
     * @param won triggers that started a run immediately, and takeovers
     */
    private record Hour(Instant hour, long won, long skipped) {}

    /** Every hour of the period, oldest first, including hours without events. */
    private List<Hour> hours() {
        Map<Instant, Long> won = wonByHour();
        Map<Instant, Long> skipped = skippedByHour();
        return Stream.iterate(
                        hourOf(timeline.since()),
                        hour -> hour.isBefore(timeline.until()),
                        hour -> hour.plus(Duration.ofHours(1)))
                .map(hour -> new Hour(hour, won.getOrDefault(hour, 0L), skipped.getOrDefault(hour, 0L)))
                .toList();
    }

    private Map<Instant, Long> wonByHour() {
        return timeline.begins().stream()
                .filter(begin -> begin.triggered() || begin.takeover())
                .collect(Collectors.groupingBy(begin -> hourOf(begin.at()), Collectors.counting()));
    }

    private Map<Instant, Long> skippedByHour() {
        Map<Instant, Long> skipCounts = timeline.skips().stream()
                .collect(Collectors.groupingBy(skip -> hourOf(skip.at()), Collectors.counting()));
        timeline.counted().byHour().forEach((hour, count) -> skipCounts.merge(hour, count, Math::max));
        return skipCounts;
    }

    private static Instant hourOf(Instant at) {
        return at.truncatedTo(ChronoUnit.HOURS);
    }

    private JsonObject runs() {
        Map<String, Long> outcomes = timeline.ends().stream()
                .collect(Collectors.groupingBy(end -> end.outcome().label(), TreeMap::new, Collectors.counting()));
        return new JsonObject()
                .put("count", timeline.ends().size())
                .put(
                        "typicalMs",
                        evidence.durations()
                                .map(runs -> runs.median().toMillis())
                                .orElse(null))
                .put(
                        "longestMs",
                        evidence.durations()
                                .map(runs -> runs.longest().toMillis())
                                .orElse(null))
                .put(
                        "takenOver",
                        timeline.begins().stream().filter(Begin::takeover).count())
                .put("lost", timeline.losses().size())
                .put("outcomes", counts(outcomes));
    }

    /** Statistics on how far into the holder's run triggers were skipped; null if that is unknown for every skip. */
    private @Nullable JsonObject intoRun() {
        List<Skip> placed = evidence.skipsWithRunAge();
        if (placed.isEmpty()) {
            return null;
        }
        List<Duration> into =
                placed.stream().flatMap(skip -> skip.intoRun().stream()).toList();
        Quantiles quantiles = Quantiles.of(into);
        long late = placed.stream().filter(evidence::late).count();
        return new JsonObject()
                .put("count", placed.size())
                .put("early", placed.size() - late)
                .put("late", late)
                .put("p10Ms", quantiles.at(0.1).toMillis())
                .put("p50Ms", quantiles.median().toMillis())
                .put("p90Ms", quantiles.at(0.9).toMillis())
                .put("maxMs", quantiles.longest().toMillis())
                .put("histogram", histogram(into));
    }

    /** Lists every bucket, including empty ones. Upper bounds are exclusive. */
    private static JsonArray histogram(List<Duration> into) {
        JsonArray parts = new JsonArray();
        Duration from = Duration.ZERO;
        for (Duration to : BUCKET_BOUNDS) {
            parts.add(part(from, to, into));
            from = to;
        }
        return parts.add(part(from, null, into));
    }

    private static JsonObject part(Duration from, @Nullable Duration to, List<Duration> into) {
        long count = into.stream()
                .filter(length -> length.compareTo(from) >= 0 && (to == null || length.compareTo(to) < 0))
                .count();
        return new JsonObject()
                .put("fromMs", from.toMillis())
                .put("toMs", to == null ? null : to.toMillis())
                .put("count", count);
    }

    private JsonArray verdicts() {
        return Verdicts.on(evidence).stream()
                .map(verdict -> new JsonObject()
                        .put("kind", verdict.kind().label())
                        .put("level", verdict.level().label())
                        .put("node", verdict.node().orElse(null))
                        .put(
                                "intervalMs",
                                verdict.interval().map(Duration::toMillis).orElse(null))
                        .put("text", verdict.text()))
                .collect(toJson());
    }

    private static JsonObject counts(Map<String, Long> counts) {
        JsonObject json = new JsonObject();
        counts.forEach(json::put);
        return json;
    }

    private static long sum(Map<String, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    /** The ratio rounded to three decimal places; null if {@code whole} is 0. */
    private static @Nullable Double share(long part, long whole) {
        return whole == 0 ? null : Math.round(1000.0 * part / whole) / 1000.0;
    }

    private static Collector<JsonObject, ?, JsonArray> toJson() {
        return Collector.of(JsonArray::new, JsonArray::add, JsonArray::addAll);
    }
}
