package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import io.github.indexercoordinator.config.command.ShellLine;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Relates Magento's indexes, which {@code after} names as {@code index:NAME}, to the jobs that change them. */
public final class IndexSources {
    /** Marks an entry of {@code after} as an index. A job's name cannot contain a colon. */
    public static final String PREFIX = "index:";

    private static final String REINDEX = "indexer:reindex";
    private static final Pattern LAUNCHER = Pattern.compile("(.*/)?indexer-coordinator([^/]*\\.jar)?");
    private static final Pattern STEP_SEPARATOR = Pattern.compile("&&|;|\\n");
    private static final Pattern NO_WORK = Pattern.compile("[\\s()\\\\]*((cd\\s|#).*)?");
    private static final Pattern INDEX_CRON_GROUP = Pattern.compile("cron:run .*--group[= ]index( |$)");

    private final Collection<IndexerSettings> jobs;
    /** For each index, the indexes that its reindex rebuilds, including itself. */
    private final Map<String, List<String>> rebuilds = new TreeMap<>();

    private final boolean declared;

    IndexSources(Optional<MagentoSettings> magento, Collection<IndexerSettings> configured) {
        jobs = magento.isPresent() ? configured : List.of();
        declared = magento.filter(shop -> !shop.reindexes().isEmpty()).isPresent();
        // The commands count too, because an indexer may be declared in no indexer.xml, or in one that is unreadable.
        jobs.stream()
                .filter(job -> job.command().containsAll(List.of(REINDEX, job.id())))
                .forEach(job -> rebuilds.put(job.id(), List.of(job.id())));
        magento.ifPresent(shop -> rebuilds.putAll(shop.reindexes()));
    }

    public static IndexSources of(Configuration configuration) {
        return new IndexSources(
                configuration.magento(), configuration.indexers().values());
    }

    /** The jobs in a job's {@code after}. */
    public static List<String> jobsBefore(IndexerSettings job) {
        return job.policy().after().stream()
                .filter(entry -> !entry.startsWith(PREFIX))
                .toList();
    }

    /** The ids of the indexes in a job's {@code after}. */
    public static List<String> indexesBefore(IndexerSettings job) {
        return job.policy().after().stream()
                .filter(entry -> entry.startsWith(PREFIX))
                .map(entry -> entry.substring(PREFIX.length()))
                .toList();
    }

    /** The ids of all indexes. */
    public Set<String> indexes() {
        return rebuilds.keySet();
    }

    /**
     * Whether the Magento installation definitely has no index of this name. False if its indexer declarations could
     * not be read, which is reported separately.
     */
    boolean isKnownToLack(String index) {
        return declared && !rebuilds.containsKey(index);
    }

    /**
     * The jobs whose runs can change indexes: those that update views, run Magento's {@code index} cron group or
     * reindex.
     */
    public Set<String> jobs() {
        return jobs.stream()
                .filter(job -> job.updatesViews()
                        || runsIndexCronGroup(job)
                        || !rebuiltBy(job).isEmpty())
                .map(IndexerSettings::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Those {@link #jobs} that are an indexer's own job, or whose command has no further step. */
    Set<String> jobsThatOnlyIndex() {
        Set<String> found = jobs();
        jobs.stream()
                .filter(job -> !rebuilds.containsKey(job.id()))
                .filter(job -> countSteps(job) > 1)
                .forEach(job -> found.remove(job.id()));
        return found;
    }

    /** Comments and {@code cd} do not count. Quoted steps do, because a wrapper such as {@code flock -c} runs them. */
    private static long countSteps(IndexerSettings job) {
        String line = ShellLine.in(job.command()).orElseGet(() -> String.join(" ", job.command()));
        return STEP_SEPARATOR
                .splitAsStream(line)
                .filter(NO_WORK.asMatchPredicate().negate())
                .count();
    }

    /** Whether the job runs Magento's {@code index} cron group, which rebuilds whichever indexes are invalid. */
    public static boolean runsIndexCronGroup(IndexerSettings job) {
        return runsIndexCronGroup(job.command());
    }

    static boolean runsIndexCronGroup(List<String> command) {
        return INDEX_CRON_GROUP.matcher(String.join(" ", command)).find();
    }

    /** The indexes that every successful run of the job's command rebuilds. */
    public Set<String> rebuiltBy(IndexerSettings job) {
        if (rebuilds.isEmpty()) {
            return Set.of();
        }
        List<String> words = wordsOf(job);
        if (!words.contains(REINDEX)) {
            return new TreeSet<>(rebuilds.getOrDefault(job.id(), List.of()));
        }
        return namedIn(words);
    }

    /**
     * Like {@link #rebuiltBy}, but also covers a job that asks the nodes to rebuild indexes with the coordinator's
     * {@code reindex} command.
     */
    Set<String> causedBy(IndexerSettings job) {
        List<String> words = wordsOf(job);
        boolean callsReindex = words.contains("reindex")
                && words.subList(0, words.indexOf("reindex")).stream().anyMatch(LAUNCHER.asMatchPredicate());
        return callsReindex ? namedIn(words) : rebuiltBy(job);
    }

    /** Splits the job's command into words, even if it is a shell line. */
    private static List<String> wordsOf(IndexerSettings job) {
        return List.of(String.join(" ", job.command()).split("[\\s;&|()'\"]+", -1));
    }

    /**
     * The indexes that these words name, and those that Magento rebuilds with them. All indexes if the words name none.
     */
    private Set<String> namedIn(List<String> words) {
        Set<String> rebuilt = new TreeSet<>();
        words.forEach(word -> rebuilt.addAll(rebuilds.getOrDefault(word, List.of())));
        return rebuilt.isEmpty() ? indexes() : rebuilt;
    }
}
