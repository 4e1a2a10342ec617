package io.github.indexercoordinator.config;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Validates the graph that the jobs' {@code after} settings form. */
record JobDependencies(Values values, Map<String, IndexerSettings> jobs, IndexSources sources) {
    private static final int SHOWN_OF_CYCLE = 10;

    // Sizes of the entries in a job's ledger (its stored state). A parent is a job in its {@code after}; a parent's
    // name adds to this size. A dependent is a job that runs after it.
    private static final int PARENT_BYTES = 56;
    private static final int TRIGGER_ID_BYTES = 36;
    private static final int MAX_TRIGGER_IDS = 50;
    private static final int DEPENDENT_BYTES = 19;

    // The size of one index's entry in the ledger of a job that changes indexes, without the index's name and its
    // dependents. Only the indexes that some job names in {@code after} have an entry.
    private static final int INDEX_BYTES = 130;

    // The size of the rest of a ledger, which grows with failures and pauses.
    private static final int MIN_OTHER_BYTES = 300;
    private static final int MAX_OTHER_BYTES = 6_000;

    /** Reports unknown jobs, unknown indexes and cycles. */
    void checkGraph() {
        Map<String, List<String>> rebuilders = new HashMap<>();
        jobs.forEach((id, job) -> sources.causedBy(job)
                .forEach(index -> rebuilders
                        .computeIfAbsent(index, first -> new ArrayList<>())
                        .add(id)));
        Set<String> visited = new HashSet<>();
        for (IndexerSettings job : jobs.values()) {
            IndexSources.indexesBefore(job).forEach(index -> checkIndex(job.id(), index));
            if (visited.add(job.id())) {
                visit(job, visited, rebuilders);
            }
        }
    }

    /** A depth-first search without recursion, because a chain can be thousands of jobs long. */
    private void visit(IndexerSettings start, Set<String> visited, Map<String, List<String>> rebuilders) {
        Deque<Step> stack = new ArrayDeque<>(List.of(step(start, rebuilders)));
        Set<String> path = new LinkedHashSet<>(List.of(start.id()));
        while (!stack.isEmpty()) {
            Step step = stack.element();
            if (!step.parents().hasNext()) {
                path.remove(stack.pop().job());
                continue;
            }
            String name = step.parents().next();
            IndexerSettings parent = jobs.get(name);
            if (parent == null) {
                reportUnknown(step.job(), name);
            } else if (path.contains(name)) {
                reportCycle(
                        step.job(),
                        path.stream().dropWhile(job -> !job.equals(name)).toList());
            } else if (visited.add(name)) {
                stack.push(step(parent, rebuilders));
                path.add(name);
            }
        }
    }

    private record Step(String job, Iterator<String> parents) {}

    /**
     * Creates the search step for a job. An index in {@code after} counts as a dependency on each job that always
     * rebuilds it.
     */
    private static Step step(IndexerSettings job, Map<String, List<String>> rebuilders) {
        Set<String> parents = new LinkedHashSet<>(IndexSources.jobsBefore(job));
        IndexSources.indexesBefore(job).forEach(index -> parents.addAll(rebuilders.getOrDefault(index, List.of())));
        return new Step(job.id(), parents.iterator());
    }

    private void checkIndex(String job, String index) {
        String path = values.origin(job, Schema.AFTER);
        if (values.get(Schema.MAGENTO_ROOT).isEmpty()) {
            values.fault(
                    path,
                    "the index " + Types.quote(index) + " requires Magento; set magento.root, or name a job instead");
        } else if (sources.isKnownToLack(index)) {
            String hint = NearestKey.nearest(index, sources.indexes().stream())
                    .map(nearest -> "did you mean " + IndexSources.PREFIX + nearest + "?")
                    .orElse("use an id that bin/magento indexer:info lists");
            values.fault(path, "unknown Magento index " + Types.quote(index) + "; " + hint);
        }
    }

    private void reportUnknown(String job, String name) {
        values.fault(values.origin(job, Schema.AFTER), () -> {
            String hint = NearestKey.nearest(name, jobs.keySet().stream())
                    .map(nearest -> "did you mean " + nearest + "?")
                    .orElse("define it under jobs");
            return "unknown job " + Types.quote(name) + "; " + hint;
        });
    }

    private void reportCycle(String job, List<String> cycle) {
        String shown = cycle.size() > SHOWN_OF_CYCLE
                ? String.join(" after ", cycle.subList(0, SHOWN_OF_CYCLE)) + " … after " + job
                : String.join(" after ", cycle);
        boolean hasIndex = cycle.stream()
                .map(jobs::get)
                .anyMatch(member ->
                        member != null && !IndexSources.indexesBefore(member).isEmpty());
        String note = hasIndex ? ", because an index stands for every job that rebuilds it" : "";
        values.fault(
                values.origin(job, Schema.AFTER),
                "forms a cycle (" + shown + " after " + cycle.get(0) + ")" + note
                        + "; remove one of these dependencies");
    }

    /** Refuses a job whose dependencies cannot fit into a stored ledger, and warns if they might not. */
    void checkLedgerSizes() {
        Map<String, Integer> dependents = new HashMap<>();
        jobs.values().forEach(job -> job.policy().after().forEach(parent -> dependents.merge(parent, 1, Integer::sum)));
        Set<String> indexJobs = sources.jobs();
        List<String> followed = dependents.keySet().stream()
                .filter(entry -> entry.startsWith(IndexSources.PREFIX))
                .toList();
        int indexDependents = followed.stream()
                .mapToInt(entry -> dependents.getOrDefault(entry, 0))
                .sum();
        int indexBytes = followed.stream()
                .mapToInt(entry -> INDEX_BYTES + 2 * entry.length())
                .sum();
        jobs.forEach((id, job) -> {
            List<String> parents = new ArrayList<>(IndexSources.jobsBefore(job));
            if (!IndexSources.indexesBefore(job).isEmpty()) {
                parents.addAll(indexJobs);
            }
            boolean changesIndexes = indexJobs.contains(id);
            int all = dependents.getOrDefault(id, 0) + (changesIndexes ? indexDependents : 0);
            checkLedgerSize(id, parents, all, changesIndexes ? indexBytes : 0);
        });
    }

    private void checkLedgerSize(String job, List<String> parents, int dependents, int indexBytes) {
        int bytes =
                parents.stream().mapToInt(name -> PARENT_BYTES + name.length()).sum()
                        + Math.min(parents.size(), MAX_TRIGGER_IDS) * TRIGGER_ID_BYTES
                        + dependents * DEPENDENT_BYTES
                        + indexBytes;
        if (bytes + MAX_OTHER_BYTES <= Limits.LEDGER_BYTES) {
            return;
        }
        String path = Schema.INDEXERS + "." + job;
        String cause = "runs after " + parents.size() + " jobs and before " + dependents + ", so its stored state ";
        String effect = " exceed " + Limits.LEDGER_BYTES + " bytes; spread these dependencies over intermediate jobs";
        if (bytes + MIN_OTHER_BYTES > Limits.LEDGER_BYTES) {
            values.fault(path, cause + "would" + effect);
        } else {
            values.warn(path, cause + "may" + effect);
        }
    }
}
