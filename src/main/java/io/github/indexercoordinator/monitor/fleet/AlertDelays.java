package io.github.indexercoordinator.monitor.fleet;

import java.time.Duration;

/** The delays between a fault and its message. */
public final class AlertDelays {
    public static final Duration STOPPAGE = Duration.ofSeconds(140);
    public static final Duration STOPPAGE_GAP = Duration.ofSeconds(10);
    public static final Duration OUTAGE_AT_START = Duration.ofSeconds(40);
    public static final Duration STARTING_STORE = Duration.ofSeconds(100);
    public static final Duration BOOT = Duration.ofMinutes(2);

    private AlertDelays() {}
}
