package io.github.indexercoordinator.event;

/**
 * Identifies the runs that the changelog watcher triggers. They can occur every few seconds, so each bounded history
 * keeps them apart from other runs.
 */
public final class FrequentRuns {
    private static final String SOURCE = TriggerOrigin.CHANGELOG.source();

    // Quotes inside a JSON string are escaped, so job output cannot match.
    private static final String SOURCE_FIELD = "\"source\":\"" + SOURCE + "\"";

    private FrequentRuns() {}

    /** Whether an event, encoded as compact JSON, belongs to a run that the changelog watcher triggered. */
    public static boolean includes(String event) {
        return event.contains(SOURCE_FIELD);
    }

    /** The Redis stream for one job's frequent runs, named after the main history stream. */
    public static String stream(String history, String job) {
        return history + ":" + SOURCE + ":" + job;
    }
}
