package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Warns about valid names that are probably mistakes: group names that are almost equal, and job names that also name
 * something else, such as a lock store.
 */
record NameWarnings(Values values) {

    /**
     * Warns about group names that differ only in case or a final period. Names are compared exactly, so jobs with
     * different spellings would not exclude each other.
     */
    void checkGroups(Iterable<String> jobs) {
        Map<String, String> spellings =
                new HashMap<>(Map.of(IndexerReader.ALL, IndexerReader.ALL, IndexerReader.NONE, IndexerReader.NONE));
        for (String job : jobs) {
            groupsOf(job).forEach(group -> spellings.merge(normalized(group), group, NameWarnings::plainer));
        }
        for (String job : jobs) {
            List<String> written = groupsOf(job);
            List<String> corrected = written.stream()
                    .map(group -> spellings.getOrDefault(normalized(group), group))
                    .toList();
            if (!corrected.equals(written)) {
                String other = corrected.stream()
                        .filter(group -> !written.contains(group))
                        .findFirst()
                        .orElse(corrected.get(0));
                values.warn(
                        Schema.GROUP.of(job),
                        "differs from the group " + other + " only in letter case or a final period, but is a"
                                + " different group; write group: " + (written.size() == 1 ? other : corrected));
            }
        }
    }

    private List<String> groupsOf(String job) {
        return values.of(job, Schema.GROUP, List.of());
    }

    private static String normalized(String group) {
        return group.toLowerCase(Locale.ROOT).replaceFirst("\\.+$", "");
    }

    private static String plainer(String first, String second) {
        return second.equals(normalized(second)) ? second : first;
    }

    void checkJobs(Iterable<String> jobs, String node, Optional<MagentoSettings> magento) {
        for (String job : jobs) {
            ReservedSubjects.meaning(job, node, magento)
                    .ifPresent(other -> values.warn(
                            Schema.INDEXERS + "." + job,
                            "a silence of this job also mutes the problems of " + other
                                    + "; pause the job so that it cannot run under two names (docs/jobs.md), then rename the job, as in "
                                    + job + "_job:"));
        }
    }
}
