package io.github.indexercoordinator.config;

import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/** Reads each job's {@link JobPolicy}. */
record JobPolicyReader(Values values) {
    /** Reports invalid defaults even if no job inherits them. */
    JobPolicy defaults() {
        return new JobPolicy(
                values.get(Schema.DEFAULT_WAIT_FOR_CHILDREN),
                values.get(Schema.DEFAULT_ON_INTERRUPT),
                values.get(Schema.DEFAULT_RETRIES),
                values.get(Schema.DEFAULT_CATCH_UP),
                values.get(Schema.DEFAULT_AFTER),
                new NodeSelector(values.get(Schema.DEFAULT_NODES)),
                unlessZero(values.get(Schema.DEFAULT_EXPECT_EVERY)),
                new Secret(values.get(Schema.DEFAULT_PING)),
                values.get(Schema.DEFAULT_HUNG_AFTER),
                values.get(Schema.DEFAULT_EXPECT_SCHEDULE)
                        .map(cron -> new Schedule(cron, values.get(Schema.DEFAULT_SCHEDULE_ZONE))),
                values.get(Schema.DEFAULT_SUCCESS_CODES));
    }

    JobPolicy read(String id, JobPolicy defaults, ZoneId zone) {
        // The jobs named in defaults.after would otherwise depend on themselves.
        List<String> inheritedAfter = defaults.after().contains(id) ? List.of() : defaults.after();
        // A job's own expectation replaces an inherited one of the other kind.
        Optional<CronExpression> inheritedSlots = defaults.expectSchedule()
                .map(Schedule::expression)
                .filter(slots -> !values.has(Schema.EXPECT_EVERY.of(id)));
        Optional<Schedule> slots =
                values.of(id, Schema.EXPECT_SCHEDULE, inheritedSlots).map(cron -> new Schedule(cron, zone));
        return new JobPolicy(
                values.of(id, Schema.WAIT_FOR_CHILDREN, defaults.waitForChildren()),
                values.of(id, Schema.ON_INTERRUPT, defaults.onInterrupt()),
                values.of(id, Schema.RETRIES, defaults.retries()),
                values.of(id, Schema.CATCH_UP, defaults.catchUp()),
                values.of(id, Schema.AFTER, inheritedAfter),
                new NodeSelector(values.of(id, Schema.NODES, defaults.nodes().patterns())),
                unlessZero(values.of(
                                id, Schema.EXPECT_EVERY, defaults.expectEvery().orElse(Duration.ZERO)))
                        .filter(every -> slots.isEmpty()),
                new Secret(values.of(id, Schema.PING, defaults.ping().value()).replace("{indexer}", id)),
                values.of(id, Schema.HUNG_AFTER, defaults.hungAfter()),
                slots,
                values.of(id, Schema.SUCCESS_CODES, defaults.successCodes()));
    }

    private static Optional<Duration> unlessZero(Duration duration) {
        return duration.isZero() ? Optional.empty() : Optional.of(duration);
    }
}
