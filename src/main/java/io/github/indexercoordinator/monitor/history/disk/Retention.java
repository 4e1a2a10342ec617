package io.github.indexercoordinator.monitor.history.disk;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Tracks the run files of all jobs (see {@link RunDirectory}), and chooses which to delete. Does no I/O; not
 * thread-safe.
 *
 * <p>A job's newest run, its newest failure and its current run are <em>pinned</em>, and do not expire. When the limit
 * on space or files is reached, the job with the most unpinned data loses its oldest data. If pinned data takes more
 * than half of the limit, data is deleted from the job with the most pinned data instead.
 */
final class Retention {
    private static final long BLOCK_BYTES = 4096;
    /**
     * One job's frequent runs (those that Magento changelogs trigger) may use the size limit divided by this number.
     * This also bounds the search for such a run.
     */
    private static final int FREQUENT_SHARE = 10;

    private final Duration keep;
    private final long maxBytes;
    private final int maxFiles;
    private final Map<RunDirectory, Job> jobs = new HashMap<>();
    private final Usage total = new Usage();

    private static final class Usage {
        long bytes;
        long files;

        void add(long moreBytes, long moreFiles) {
            bytes += moreBytes;
            files += moreFiles;
        }
    }

    /**
     * Files that are deleted together: one segment of run events, one copy of the newest run or failure, or all files
     * of one run's output.
     */
    private static final class Item {
        final Map<Path, Long> files = new HashMap<>();
        final Usage usage = new Usage();
        Instant modified = Instant.EPOCH;
    }

    private static final class Job {
        /** By the file name up to its first dot, least recently written first. */
        final Map<String, Item> items = new LinkedHashMap<>();
        /** The run id in each copy ({@code newest-run}, {@code newest-failure}), by the copy's name. */
        final Map<String, String> newest = new HashMap<>();

        final Set<String> running = new HashSet<>();
        final Usage usage = new Usage();

        Set<String> pinned() {
            Set<String> keys = new HashSet<>(running);
            keys.addAll(newest.keySet());
            keys.addAll(newest.values());
            return keys;
        }

        long pinned(ToLongFunction<Usage> measure) {
            return pinned().stream()
                    .map(items::get)
                    .filter(Objects::nonNull)
                    .mapToLong(item -> measure.applyAsLong(item.usage))
                    .sum();
        }

        Optional<String> oldestUnpinned() {
            Set<String> pinned = pinned();
            return items.keySet().stream().filter(key -> !pinned.contains(key)).findFirst();
        }
    }

    Retention(Duration keep, long maxBytes, int maxFiles) {
        this.keep = keep;
        this.maxBytes = maxBytes;
        this.maxFiles = maxFiles;
    }

    private Job job(RunDirectory directory) {
        return jobs.computeIfAbsent(directory, unknown -> new Job());
    }

    private static String key(Path file) {
        return file.getFileName().toString().split("\\.", 2)[0];
    }

    private static long blocks(long bytes) {
        return (bytes + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
    }

    /** Records a file's size. Calls for one job must be in chronological order. */
    void written(RunDirectory directory, Path file, long size, Instant at) {
        Job job = job(directory);
        Item item = Objects.requireNonNullElseGet(job.items.remove(key(file)), Item::new);
        job.items.put(key(file), item);
        item.modified = at;
        Long before = item.files.put(file, blocks(size));
        account(job, item, blocks(size) - (before == null ? 0 : before), before == null ? 1 : 0);
    }

    void deleted(RunDirectory directory, Path file) {
        Job job = job(directory);
        Item item = job.items.get(key(file));
        Long size = item == null ? null : item.files.remove(file);
        if (item != null && size != null) {
            account(job, item, -size, -1);
            if (item.files.isEmpty()) {
                job.items.remove(key(file));
            }
        }
    }

    private void account(Job job, Item item, long bytes, long files) {
        List.of(total, job.usage, item.usage).forEach(usage -> usage.add(bytes, files));
    }

    /**
     * Pins a copy ({@code newest-run} or {@code newest-failure}) and the output of its run. This replaces the pin on
     * the run that the copy held before.
     */
    void pin(RunDirectory directory, String copy, String runId) {
        job(directory).newest.put(copy, runId);
    }

    void started(RunDirectory directory, String runId) {
        job(directory).running.add(runId);
    }

    void ended(RunDirectory directory, String runId) {
        job(directory).running.remove(runId);
    }

    /** The unpinned files that are older than {@code output.keep}. */
    List<Path> expired(Instant now) {
        Instant oldest = now.minus(keep);
        List<Path> files = new ArrayList<>();
        for (Job job : jobs.values()) {
            Set<String> pinned = job.pinned();
            job.items.forEach((key, item) -> {
                if (item.modified.isBefore(oldest) && !pinned.contains(key)) {
                    files.addAll(item.files.keySet());
                }
            });
        }
        return files;
    }

    /** Whether a write of this size, possibly to a new file, would exceed a limit. */
    boolean full(long bytes) {
        return total.bytes + blocks(bytes) > maxBytes || total.files >= maxFiles;
    }

    /** The next files to delete if a job's frequent runs exceed their share; otherwise empty. */
    List<Path> overShare(RunDirectory directory) {
        Job job = job(directory);
        return directory.frequent() && job.usage.bytes > maxBytes / FREQUENT_SHARE
                ? files(job, job.oldestUnpinned())
                : List.of();
    }

    /**
     * The next files to delete while {@link #full}. Empty if the space is taken by runs in progress, whose output is
     * not deleted.
     */
    List<Path> victims() {
        boolean outOfFiles = total.files >= maxFiles;
        ToLongFunction<Usage> measure = outOfFiles ? usage -> usage.files : usage -> usage.bytes;
        long limit = outOfFiles ? maxFiles : maxBytes;
        long pinned =
                jobs.values().stream().mapToLong(job -> job.pinned(measure)).sum();
        if (pinned <= limit / 2) {
            return largest(job -> measure.applyAsLong(job.usage) - job.pinned(measure))
                    .map(job -> files(job, job.oldestUnpinned()))
                    .orElse(List.of());
        }
        return largest(job -> job.pinned(measure))
                .map(job -> files(
                        job,
                        job.oldestUnpinned()
                                .or(() -> job.items.entrySet().stream()
                                        .filter(item -> !job.running.contains(item.getKey()))
                                        .max(Comparator.comparingLong(item -> item.getValue().usage.bytes))
                                        .map(Map.Entry::getKey))))
                .orElse(List.of());
    }

    private Optional<Job> largest(ToLongFunction<Job> amount) {
        return jobs.values().stream().max(Comparator.comparingLong(amount));
    }

    private static List<Path> files(Job job, Optional<String> key) {
        return key.map(job.items::get)
                .map(item -> List.copyOf(item.files.keySet()))
                .orElse(List.of());
    }
}
