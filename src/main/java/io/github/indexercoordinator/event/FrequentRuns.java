package io.github.indexercoordinator.event;

/**
 * Identifies the runs that a node triggers when it finds new rows in Magento's changelogs. These runs can occur every
 * few seconds, so histories of limited size must keep them from displacing other runs.
 */
public final class FrequentRuns {
    private static final String SOURCE = TriggerOrigin.CHANGELOG.source();

    // Quotes inside a JSON string are escaped, so this text cannot match a job's output in an event.
    private static final String SOURCE_FIELD = "\"source\":\"" + SOURCE + "\"";

    private FrequentRuns() {}

    /** Whether an event, encoded as compact JSON, has the source {@code changelog}. */
    public static boolean includes(String event) {
        return event.contains(SOURCE_FIELD);
    }

    /** The Redis stream for one job's frequent runs, named after the main history stream. */
    public static String stream(String history, String job) {
        return history + ":" + SOURCE + ":" + job;
    }
}
