package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.event.TimeText;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The pending work of a Magento indexer in "Update by Schedule" mode, according to its changelog.
 *
 * @param changes the number of changes since its view was last updated
 * @param more whether there are more changes than were counted
 * @param faults the conditions that keep the view from catching up
 * @param estimate the time needed to process the changes; known only while slices are completing
 * @param lock the application lock that another process holds, if that is why the changes wait
 */
public record ViewBacklog(
        long changes, boolean more, List<Fault> faults, Optional<Duration> estimate, Optional<ForeignLock> lock) {
    public static final ViewBacklog NONE = new ViewBacklog(0, false, List.of());

    public ViewBacklog {
        faults = List.copyOf(faults);
    }

    public ViewBacklog(long changes, boolean more, List<Fault> faults) {
        this(changes, more, faults, Optional.empty());
    }

    public ViewBacklog(long changes, boolean more, List<Fault> faults, Optional<Duration> estimate) {
        this(changes, more, faults, estimate, Optional.empty());
    }

    public ViewBacklog with(Fault fault) {
        return new ViewBacklog(
                changes,
                more,
                Stream.concat(faults.stream(), Stream.of(fault)).distinct().toList(),
                estimate,
                lock);
    }

    public ViewBacklog without(Fault fault) {
        return new ViewBacklog(
                changes, more, faults.stream().filter(other -> other != fault).toList(), estimate, lock);
    }

    /**
     * Records that another process holds an application lock. This explains why the indexer or view is marked as busy,
     * so {@link Fault#WORKING_ALONE} is removed.
     */
    public ViewBacklog explainedBy(ForeignLock held) {
        return new ViewBacklog(changes, more, faults, estimate, Optional.of(held)).without(Fault.WORKING_ALONE);
    }

    /** Which of Magento's application locks another process holds. */
    public enum ForeignLock {
        INDEX("another process is rebuilding it"),
        VIEW("another process holds the application lock of its view");

        private final String meaning;

        ForeignLock(String meaning) {
            this.meaning = meaning;
        }

        /** The name in JSON. */
        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A condition that keeps a view from catching up by itself. */
    public enum Fault {
        /** The view's version is ahead of the changelog, so new changes are skipped. */
        VERSION_AHEAD(
                1,
                "mview_state.version_id is ahead of the changelog, so changes are skipped",
                "To reset the version: indexer-coordinator reindex INDEXER"),
        /**
         * There are more changes than the coordinator counts. This is reported only if it persists, because a large
         * import also causes it briefly.
         */
        FAR_BEHIND(
                10,
                "changes arrive faster than the view is updated",
                "Check that index_cron runs, and consider whenBehind. To catch up: indexer-coordinator reindex INDEXER"),
        /** No slice and no update has completed for ten minutes, although changes are pending. */
        STALLED(
                1,
                "changes are pending, but none has been indexed for 10 minutes",
                "Check what index_cron is doing: indexer-coordinator logs index_cron"),
        /**
         * The view is marked as busy, but no run holds its lock. It is reported only after three checks, because a busy
         * status that one of the coordinator's own runs left behind is repaired within two.
         */
        WORKING_ALONE(
                3,
                "the indexer or its view is marked as busy, but no run holds its lock, so Magento skips it",
                "If no other process is indexing, run bin/magento indexer:reset INDEXER. The index is then rebuilt"
                        + " automatically. If no rebuild has started after 2 minutes: indexer-coordinator reindex INDEXER");

        private final int checksBeforeReport;
        private final String meaning;
        private final String remedy;

        Fault(int checksBeforeReport, String meaning, String remedy) {
            this.checksBeforeReport = checksBeforeReport;
            this.meaning = meaning;
            this.remedy = remedy;
        }

        public String meaning() {
            return meaning;
        }

        public String remedy(String indexer) {
            return remedy.replace("INDEXER", indexer);
        }

        /** The number of consecutive checks, a minute apart, that must find the fault before it is reported. */
        public int checksBeforeReport() {
            return checksBeforeReport;
        }

        /** The meaning of the fault, followed by its remedy. */
        public String advice(String indexer) {
            return meaning + ". " + remedy(indexer);
        }

        /** The name in JSON, such as {@code version-ahead}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** The fields to merge into a job's JSON. */
    public JsonObject json() {
        JsonObject json = new JsonObject()
                .put("backlog", changes)
                .put(
                        "backlogFaults",
                        new JsonArray(faults.stream().map(Fault::label).toList()));
        estimate.ifPresent(time -> json.put("backlogEstimateMs", time.toMillis()));
        lock.ifPresent(held -> json.put("magentoLock", held.label()));
        return json;
    }

    /**
     * A phrase such as {@code 42 changes behind} or {@code more than 100000 changes behind}, followed by any faults.
     */
    public String text(String indexer) {
        String count = (more ? "more than " : "") + changes + (changes == 1 ? " change" : " changes") + " behind"
                + estimate.map(time -> ", about " + TimeText.of(time) + " left").orElse("")
                + lock.map(held -> "; " + held.meaning).orElse("");
        return faults.stream()
                .map(fault -> "; " + fault.label() + ": " + fault.advice(indexer))
                .reduce(count, String::concat);
    }
}
