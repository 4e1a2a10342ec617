package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.trigger.TriggerSlot;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Optional;

/** Warns about a {@code --slot} length with which two calls of one crontab line can share a slot. */
final class SlotWarning {
    private SlotWarning() {}

    /**
     * Returns the warning, if any. Cron emails every warning, so quiet mode warns only if this particular call is at
     * risk.
     */
    static Optional<String> about(TriggerSlot slot, boolean quiet) {
        boolean risky = quiet ? slot.mayShareSlot(ZonedDateTime.now(ZoneId.systemDefault())) : !slot.fitsEveryHour();
        return Optional.of("warning: a slot of " + TimeText.of(slot.length())
                        + " can skip a scheduled run: slots are counted in UTC,"
                        + " so two cron calls can fall into one slot and the second is skipped; use plain --slot")
                .filter(warning -> risky);
    }
}
