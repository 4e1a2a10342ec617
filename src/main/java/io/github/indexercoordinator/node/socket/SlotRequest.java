package io.github.indexercoordinator.node.socket;

import io.github.indexercoordinator.config.Durations;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.lock.SlotCall;
import io.github.indexercoordinator.lock.SlotTry;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.trigger.TriggerSlot;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/** The socket's {@code slot} request, which is one attempt of {@code exec --slot}. */
record SlotRequest(String job, Instant slotStart, SlotCall call) {
    private static final String CANNOT_START = "cannot-start";
    /**
     * The prefix of the option for a retry after an outage. Its value is the number of seconds for which the lock
     * stores have been responding again.
     */
    private static final String LATE = "late=";

    /**
     * Reads the words after the verb.
     *
     * @param now by the boot clock
     * @throws IllegalArgumentException with a message for the client
     */
    static SlotRequest parse(List<String> words, String user, Duration now) {
        String option = words.size() == 5 ? words.get(4) : "";
        if (words.size() != 4 && !option.equals(CANNOT_START) && !option.startsWith(LATE)) {
            throw new IllegalArgumentException("usage: slot SECONDS UNIX_TIME UPTIME JOB [cannot-start|late=SECONDS]");
        }
        Instant calledTime = calledTime(words.get(1));
        double uptime = Double.parseDouble(words.get(2));
        if (!(uptime >= 0 && uptime <= now.plus(Limits.SLOT_AHEAD).toSeconds())) {
            throw new IllegalArgumentException(
                    "UPTIME must be the first number of /proc/uptime at the time of the call");
        }
        long period = Long.parseLong(words.get(0));
        String id = new TriggerSlot(Duration.ofSeconds(period)).id(calledTime);
        SlotCall call = new SlotCall(
                        id, Durations.ofSeconds(uptime).plus(BootClock.STEP), user, !option.equals(CANNOT_START))
                .withTry(SlotTry.inUptime(words.get(2)));
        if (option.startsWith(LATE)) {
            call = call.late(Durations.ofSeconds(Double.parseDouble(option.substring(LATE.length()))));
        }
        return new SlotRequest(words.get(3), calledTime.minusSeconds(calledTime.getEpochSecond() % period), call);
    }

    /** Reads the time of a call, in seconds since 1970. */
    static Instant calledTime(String word) {
        Instant calledTime = Instant.ofEpochSecond(Long.parseLong(word));
        if (calledTime.isAfter(Instant.now().plus(Limits.SLOT_AHEAD))) {
            throw new IllegalArgumentException(
                    "UNIX_TIME " + calledTime + " is in the future; check the caller's clock");
        }
        return calledTime;
    }

    /** The time from the call until {@code now}, by the boot clock. Never negative. */
    Duration age(Duration now) {
        return Collections.max(List.of(Duration.ZERO, now.minus(call.calledAt())));
    }
}
