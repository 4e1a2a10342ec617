package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The periods in which a job was held back on purpose, by a pause or a deployment. They do not count toward the
 * deadlines of its health checks. A period that starts after a deadline does not move it, so a job that is late stays
 * late.
 */
public record Suspensions(List<Period> periods) {
    public static final Suspensions NONE = new Suspensions(List.of());

    /** The job's earlier pauses since its last run. The ledger itself keeps only the newest pause or resume. */
    private static final LedgerField<Suspensions> EARLIER_PAUSES =
            new LedgerField<>("pauses", Suspensions::toJson, Suspensions::fromJson);

    private static final int MAX_STORED = 8;

    /** One period. It may end in the future. */
    public record Period(Instant start, Instant end) {
        static Period ofMillis(long start, long end) {
            return new Period(Instant.ofEpochMilli(start), Instant.ofEpochMilli(Math.max(start, end)));
        }
    }

    public Suspensions {
        periods = periods.stream().sorted(Comparator.comparing(Period::start)).toList();
    }

    /** A job's pauses since its last run, including the current one up to its planned end. */
    public static Suspensions pausesIn(Ledger ledger) {
        return pausesUntil(ledger, Long.MAX_VALUE);
    }

    private static Suspensions pausesUntil(Ledger ledger, long clockMicros) {
        Suspensions earlier =
                ledger.get(EARLIER_PAUSES).map(LedgerField.Tagged::value).orElse(NONE);
        Pause pause = ledger.pause();
        return pause.untilMicros() == 0
                ? earlier
                : earlier.plus(List.of(
                        Period.ofMillis(pause.sinceMillis(), Math.min(pause.untilMicros(), clockMicros) / 1000)));
    }

    /** Applies a pause or resume at a time in µs, and keeps the period of the pause that it replaces. */
    public static Ledger replacePause(Ledger ledger, Pause next, long clockMicros) {
        if (ledger.pause().untilMicros() == 0) {
            return ledger.paused(next);
        }
        Instant lastStart = Instant.ofEpochMilli(RunStats.of(ledger).startedAtMillis());
        List<Period> kept = new ArrayList<>(pausesUntil(ledger, clockMicros).periods);
        kept.removeIf(period -> period.end().isBefore(lastStart));
        while (kept.size() > MAX_STORED) {
            Period oldest = kept.remove(0);
            Period second = kept.get(0);
            kept.set(0, new Period(second.start().minus(Duration.between(oldest.start(), oldest.end())), second.end()));
        }
        return ledger.paused(next).withNewest(EARLIER_PAUSES, clockMicros, new Suspensions(kept));
    }

    public Suspensions plus(List<Period> more) {
        return new Suspensions(Stream.concat(periods.stream(), more.stream()).toList());
    }

    boolean contains(Instant time) {
        return periods.stream().anyMatch(period -> !time.isBefore(period.start()) && time.isBefore(period.end()));
    }

    /** The moment at which {@code allowed} has elapsed since {@code from}, not counting these periods. */
    public Instant deadline(Instant from, Duration allowed) {
        Instant deadline = from.plus(allowed);
        for (Period period : periods) {
            if (period.start().isBefore(deadline) && period.end().isAfter(from)) {
                deadline =
                        deadline.plus(Duration.between(Collections.max(List.of(period.start(), from)), period.end()));
            }
        }
        return deadline;
    }

    private JsonObject toJson() {
        JsonArray pairs = new JsonArray();
        periods.forEach(period -> pairs.add(
                JsonArray.of(period.start().toEpochMilli(), period.end().toEpochMilli())));
        return JsonObject.of("periods", pairs);
    }

    private static Suspensions fromJson(JsonObject json) {
        JsonArray pairs = json.getJsonArray("periods");
        return new Suspensions(IntStream.range(0, pairs.size())
                .mapToObj(pairs::getJsonArray)
                .map(pair -> Period.ofMillis(pair.getLong(0), pair.getLong(1)))
                .toList());
    }
}
