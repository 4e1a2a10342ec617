package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.status.ViewBacklog;
import io.github.indexercoordinator.monitor.status.ViewBacklog.Fault;
import io.github.indexercoordinator.time.Timers;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks at the backlogs once a minute, and tells the log what is wrong with a view when that begins and ends. Used from one context, but
 * for what it knows, which may be asked for from any thread.
 */
public final class BacklogWatch {
    private static final Logger LOG = LoggerFactory.getLogger(BacklogWatch.class);
    private static final Duration BETWEEN_LOOKS = Duration.ofMinutes(1);

    private final Supplier<Future<Map<String, ViewBacklog>>> backlogs;
    private final Timers timers;
    /** At how many looks in a row a fault was there. */
    private final Map<String, Integer> seen = new ConcurrentHashMap<>();

    private volatile Map<String, ViewBacklog> latest = Map.of();
    private Timers.@Nullable Timer next;
    private boolean closed;

    public BacklogWatch(Supplier<Future<Map<String, ViewBacklog>>> backlogs, Timers timers) {
        this.backlogs = backlogs;

        this.timers = timers;
    }

    /** Looks now, and from then on. */
    public void start() {
        backlogs.get().onComplete(looked -> {
            if (looked.succeeded()) {
                latest = Map.copyOf(looked.result());
                latest.forEach(this::tell);
            } else {
                // A number that nobody has read for minutes is worse than none.
                latest = Map.of();
                LOG.debug("the changelogs cannot be read: {}", looked.cause().getMessage());
            }
            if (!closed) {
                next = timers.after(BETWEEN_LOOKS, this::start);
            }
        });
    }

    private void tell(String indexer, ViewBacklog backlog) {
        for (Fault fault : Fault.values()) {
            int before = seen.getOrDefault(indexer + fault, 0);
            int now = backlog.faults().contains(fault) ? before + 1 : 0;
            seen.put(indexer + fault, now);
            if (now == fault.looks()) {
                LOG.atWarn()
                        .addKeyValue("indexer", indexer)
                        .addKeyValue("fault", fault.label())
                        .log(fault.advice(indexer));
            } else if (now == 0 && before >= fault.looks()) {
                LOG.atInfo()
                        .addKeyValue("indexer", indexer)
                        .addKeyValue("fault", fault.label())
                        .log("the view has recovered");
            }
        }
    }

    /** What is known of an indexer's backlog; empty when it is not on schedule, or nobody can say. */
    public Optional<ViewBacklog> of(String indexer) {
        return Optional.ofNullable(latest.get(indexer));
    }

    /** The changelog faults that have lasted long enough to report. {@link ShopHealth} reports stale states. */
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        latest.forEach((indexer, backlog) -> backlog.faults().stream()
                .filter(fault -> fault != Fault.WORKING_ALONE && seen.getOrDefault(indexer + fault, 0) >= fault.looks())
                .forEach(fault -> problems.add(ShopHealth.stuck(indexer, fault))));
        return problems;
    }

    /** Looks no more. */
    public void close() {
        closed = true;
        if (next != null) {
            next.cancel();
        }
    }
}
