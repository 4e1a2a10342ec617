package io.github.indexercoordinator.chaos;

import java.util.List;
import java.util.Locale;

/** The jobs of a chaos test. Together they cover the main settings that affect when and where a job runs. */
enum Job {
    PRICE("group: catalog"),
    STOCK("group: catalog"),
    SEARCH("group: catalog"),
    GRID("whenBusy: queue"),
    MAIL("whenBusy: queue, onInterrupt: fail, retries: [1s]"),
    BACKUP("nodes: [web1]"),
    IMPORT("retries: [1s, 2s], env: { FAILING_ATTEMPTS: '2' }"),
    REPORT("after: [import]"),
    TICK("schedule: '* * * * *', catchUp: 5m");

    static final List<Job> ALL = List.of(values());
    static final List<Job> GROUPED = List.of(PRICE, STOCK, SEARCH);
    static final List<Job> TRIGGERED = List.of(PRICE, STOCK, SEARCH, GRID, MAIL, BACKUP, IMPORT);

    private final String settings;

    Job(String settings) {
        this.settings = settings;
    }

    static Job of(String id) {
        return valueOf(id.toUpperCase(Locale.ROOT));
    }

    /** Whether runs of the two jobs share a lock. */
    boolean excludes(Job other) {
        return this == other || (GROUPED.contains(this) && GROUPED.contains(other));
    }

    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    boolean queues() {
        return settings.contains("whenBusy: queue");
    }

    String yaml() {
        return "  " + id() + ": { " + settings + " }\n";
    }
}
