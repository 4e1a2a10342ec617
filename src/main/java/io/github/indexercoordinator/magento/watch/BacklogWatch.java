package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.status.ViewBacklog;
import io.github.indexercoordinator.monitor.status.ViewBacklog.Fault;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.Timers;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reads the backlogs once a minute and whenever the progress of the slices changes, and logs when a fault of a view
 * begins and ends. Used from one context, but its results may be read from any thread.
 */
public final class BacklogWatch {
    private static final Logger LOG = LoggerFactory.getLogger(BacklogWatch.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
    private static final int POLLS_PER_MINUTE = 12;
    private static final int STALL_MINUTES = 10;

    /** Reads the watch's input from the shop and the lock stores. */
    public interface Source {
        /** Reads the progress of the current run's slices. Never fails. */
        Future<SliceProgress> slices();

        Future<Backlogs.Reading> backlogs(SliceProgress slices);

        /** Whether {@code index_cron} exists, and no pause or deployment holds it back. Never fails. */
        Future<Boolean> updatesAreExpected();
    }

    /** The version of a view with pending changes, and the number of minutes for which it has not advanced. */
    private record Stall(long version, int minutes) {}

    private final Source source;
    private final RepeatingTimer timer;
    /** The number of consecutive minutes in which a fault was found, keyed by the indexer's id and the fault's name. */
    private final Map<String, Integer> faultMinutes = new ConcurrentHashMap<>();

    private final Map<String, Stall> stalls = new HashMap<>();

    private volatile Map<String, ViewBacklog> latest = Map.of();
    private SliceProgress slices = SliceProgress.NONE;
    private long polls;

    public BacklogWatch(Source source, Timers timers) {
        this.source = source;
        timer = new RepeatingTimer(timers, "the backlog poll", () -> POLL_INTERVAL, this::poll);
    }

    /** Polls at once, and then periodically. */
    public void start() {
        timer.startNow();
    }

    private Future<?> poll() {
        boolean isMinute = polls++ % POLLS_PER_MINUTE == 0;
        return source.slices()
                .compose(found -> {
                    boolean changed = !found.equals(slices);
                    slices = found;
                    return isMinute || changed ? read(isMinute) : Future.succeededFuture();
                })
                .onFailure(cause -> {
                    // Reports the backlogs as unknown, because outdated numbers would mislead.
                    latest = Map.of();
                    stalls.clear();
                    LOG.debug("the changelogs cannot be read: {}", cause.getMessage());
                })
                .otherwiseEmpty();
    }

    private Future<Void> read(boolean isMinute) {
        return source.backlogs(slices)
                .compose(reading -> waitingForUpdate(reading).map(waiting -> {
                    countStalls(waiting, isMinute);
                    Map<String, ViewBacklog> backlogs = new HashMap<>(reading.backlogs());
                    backlogs.replaceAll(this::withStall);
                    latest = Map.copyOf(backlogs);
                    if (isMinute) {
                        backlogs.forEach(this::logFaultChanges);
                    }
                    return null;
                }));
    }

    private Future<Map<String, Long>> waitingForUpdate(Backlogs.Reading reading) {
        return reading.waiting().isEmpty()
                ? Future.succeededFuture(Map.of())
                : source.updatesAreExpected().map(expected -> expected ? reading.waiting() : Map.of());
    }

    /**
     * Counts the minutes for which each waiting view has kept its version. Every slice and every update would advance
     * it.
     */
    private void countStalls(Map<String, Long> waiting, boolean isMinute) {
        stalls.entrySet()
                .removeIf(stall -> !Long.valueOf(stall.getValue().version()).equals(waiting.get(stall.getKey())));
        if (isMinute) {
            waiting.forEach((indexer, version) -> stalls.merge(
                    indexer, new Stall(version, 0), (known, same) -> new Stall(version, known.minutes() + 1)));
        }
    }

    /** Adds the fault {@code STALLED} after a long stall, unless another fault already explains the stall. */
    private ViewBacklog withStall(String indexer, ViewBacklog backlog) {
        Stall stall = stalls.get(indexer);
        boolean stalled = stall != null && stall.minutes() >= STALL_MINUTES;
        return stalled && backlog.faults().isEmpty() ? backlog.with(Fault.STALLED) : backlog;
    }

    private void logFaultChanges(String indexer, ViewBacklog backlog) {
        for (Fault fault : Fault.values()) {
            int before = faultMinutes.getOrDefault(indexer + fault, 0);
            int now = backlog.faults().contains(fault) ? before + 1 : 0;
            faultMinutes.put(indexer + fault, now);
            if (now == fault.checksBeforeReport()) {
                LogLine.at(LOG, Level.WARN)
                        .addKeyValue("indexer", indexer)
                        .addKeyValue("fault", fault.label())
                        .log(fault.advice(indexer));
            } else if (now == 0 && before >= fault.checksBeforeReport()) {
                LogLine.at(LOG, Level.INFO)
                        .addKeyValue("indexer", indexer)
                        .addKeyValue("fault", fault.label())
                        .log("the view has recovered");
            }
        }
    }

    /**
     * The indexer's backlog at the last poll; empty if the indexer is not on "Update by Schedule" or its backlog is
     * unknown.
     */
    public Optional<ViewBacklog> of(String indexer) {
        return Optional.ofNullable(latest.get(indexer));
    }

    /**
     * The changelog faults that have lasted long enough to report. Stale {@code working} marks are left to {@link
     * ShopHealth}.
     */
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        latest.forEach((indexer, backlog) -> backlog.faults().stream()
                .filter(fault -> fault != Fault.WORKING_ALONE
                        && faultMinutes.getOrDefault(indexer + fault, 0) >= fault.checksBeforeReport())
                .forEach(fault -> problems.add(ShopHealth.stuck(indexer, fault))));
        return problems;
    }

    /** Stops polling. */
    public void close() {
        timer.cancel();
    }
}
