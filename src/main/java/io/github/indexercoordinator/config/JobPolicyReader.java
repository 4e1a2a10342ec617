package io.github.indexercoordinator.config;

import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/** Reads each job's {@link JobPolicy}. */
record JobPolicyReader(Values values, InterruptDefault interrupts) {
    JobPolicy read(
            String id,
            List<String> command,
            ZoneId zone,
            boolean inheritedEarlyTakeover,
            List<String> requiredVariables) {
        // A job named in defaults.after does not inherit that setting, because it would depend on itself.
        List<String> defaultAfter = values.inherited(Schema.AFTER);
        List<String> inheritedAfter = defaultAfter.contains(id) ? List.of() : defaultAfter;
        // A job's own expectEvery replaces an inherited expectSchedule. A non-empty expectSchedule replaces
        // expectEvery.
        List<CronExpression> inheritedSlots =
                values.has(Schema.EXPECT_EVERY.of(id)) ? List.of() : values.inherited(Schema.EXPECT_SCHEDULE);
        List<CronExpression> slots = values.of(id, Schema.EXPECT_SCHEDULE, inheritedSlots);
        List<Duration> retries = values.of(id, Schema.RETRIES);
        OnInterrupt inheritedOnInterrupt =
                values.has(Schema.ON_INTERRUPT.inDefaults().path())
                        ? values.inherited(Schema.ON_INTERRUPT)
                        : interrupts.of(id, command, !retries.isEmpty());
        return new JobPolicy(
                values.of(id, Schema.WAIT_FOR_CHILDREN),
                values.of(id, Schema.ON_INTERRUPT, inheritedOnInterrupt),
                retries,
                values.of(id, Schema.CATCH_UP),
                values.of(id, Schema.AFTER, inheritedAfter),
                new NodeSelector(values.of(id, Schema.NODES)),
                unlessZero(values.of(id, Schema.EXPECT_EVERY)).filter(every -> slots.isEmpty()),
                new Secret(values.of(id, Schema.PING).replace("{indexer}", id)),
                values.of(id, Schema.HUNG_AFTER),
                Schedule.allIn(slots, zone),
                values.of(id, Schema.SUCCESS_CODES),
                values.of(id, Schema.ENABLED),
                values.of(id, Schema.DESCRIPTION)
                        .replaceAll("[\\s\\p{Cc}\\p{Zl}\\p{Zp}]+", " ")
                        .strip(),
                values.of(id, Schema.ENV_FILE),
                values.of(id, Schema.EARLY_TAKEOVER, inheritedEarlyTakeover),
                Optional.of(values.of(id, Schema.MASK_FILE))
                        .filter(files -> values.has(values.origin(id, Schema.MASK_FILE))),
                values.of(id, Schema.WARN_ON_OUTPUT),
                values.of(id, Schema.FAILURES),
                requiredVariables);
    }

    private static Optional<Duration> unlessZero(Duration duration) {
        return duration.isZero() ? Optional.empty() : Optional.of(duration);
    }
}
