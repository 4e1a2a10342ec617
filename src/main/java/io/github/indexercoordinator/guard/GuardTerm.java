package io.github.indexercoordinator.guard;

import java.time.Duration;

/**
 * The deadlines of a command. They are absolute times of the {@link io.github.indexercoordinator.time.BootClock}, so
 * that a delay in delivering them does not extend them.
 *
 * @param stopAt when the guard sends TERM
 * @param killBy the end of the lease, by which all processes must have exited
 */
public record GuardTerm(Duration stopAt, Duration killBy) {
    // The longest interval at which the guard reads the clock.
    private static final Duration GUARD_TICK = Duration.ofMillis(250);

    /**
     * {@return deadlines under which a command has exited by the end of its lease, even if it ignores TERM}
     *
     * @param leaseEnd when the lease expires, by the boot clock
     * @param killGrace the time between TERM and KILL
     */
    public static GuardTerm of(Duration leaseEnd, Duration killGrace) {
        return new GuardTerm(leaseEnd.minus(stoppingTime(killGrace)), leaseEnd);
    }

    /**
     * {@return the longest time that stopping a command takes}
     *
     * @param killGrace the time between TERM and KILL
     */
    public static Duration stoppingTime(Duration killGrace) {
        return killGrace.plus(GUARD_TICK);
    }
}
