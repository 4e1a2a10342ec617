package io.github.indexercoordinator.magento;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.StandardIndexers;
import io.github.indexercoordinator.config.Warning;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.magento.MagentoModule.Indexes.Status;
import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.plan.ApplicationLocks;
import io.github.indexercoordinator.magento.plan.HeldLocks;
import io.github.indexercoordinator.magento.plan.IndexerState;
import io.github.indexercoordinator.magento.plan.RebuildOrder;
import io.github.indexercoordinator.magento.plan.RebuildWaits;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.magento.plan.StatesInDatabase;
import io.github.indexercoordinator.magento.watch.OverlapProblems;
import io.github.indexercoordinator.magento.watch.ShopReport;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads and invalidates the shop's indexes in {@code indexer_state}, and relates them to the jobs. */
record ShopIndexes(ShopJobs jobs, ShopDatabase database, RebuildWaits waits) implements MagentoModule.Indexes {
    /** A valid indexer id. The ids in the shop's report are checked, because they are inserted into SQL statements. */
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9_.-]+");

    /**
     * The only period that is passed to {@link RebuildOrder#enqueue}, so that the wait for a due job has no time limit.
     * It needs none, because the {@code reindex} command either starts that job or fails.
     */
    private static final String WHOLE_CALL = "call";

    ShopIndexes(ShopJobs jobs, ShopDatabase database) {
        this(jobs, database, new RebuildWaits());
    }

    @Override
    public List<String> names() {
        return jobs.all().stream()
                .filter(job -> jobs.views().containsKey(job.id()) || ShopJobs.rebuildsItsIndexer(job))
                .map(IndexerSettings::id)
                .toList();
    }

    @Override
    public Future<List<String>> withDependents(List<String> named) {

        return ShopReport.read(database).otherwise(Optional.empty()).map(report -> {
            // Modules also declare indexers that a setting has turned off. Magento never builds those.
            Set<String> enabled = new TreeSet<>(named);
            report.map(ShopReport::indexers).orElseGet(() -> Set.copyOf(names())).stream()
                    .filter(ID.asMatchPredicate())
                    .forEach(enabled::add);
            return (named.isEmpty() ? enabled : named)
                    .stream()
                            .flatMap(index -> builtWith(index).stream())
                            .distinct()
                            .filter(enabled::contains)
                            .sorted(Comparator.<String, Integer>comparing(jobs.catalogFollowers()::indexOf)
                                    // Puts sources first: an index has more dependents than any of its dependents has.
                                    .thenComparing(index -> -builtWith(index).size()))
                            .toList();
        });
    }

    @Override
    public boolean followsCatalog(String job) {
        return jobs.catalogFollowers().contains(job);
    }

    private List<String> builtWith(String index) {
        return jobs.configuration().reindexes(index);
    }

    @Override
    public Set<String> rebuiltBy(String job) {
        boolean rebuildsInvalid = jobs.all().stream()
                .anyMatch(settings -> settings.id().equals(job) && ShopJobs.rebuildsItsIndexer(settings));
        return rebuildsInvalid ? jobs.related(job) : Set.of(job);
    }

    @Override
    public Future<Map<String, String>> waitingJobs(List<String> due, List<String> unfinished, Optional<String> caller) {
        return new StatesInDatabase(database)
                .readIndexers(jobs.indexers())
                .compose(stored -> jobs.rebuildLocks().map(locks -> {
                    caller.ifPresent(token -> locks.values().removeIf(lock -> isHeldBy(token, lock)));
                    Map<String, IndexerState> states = new HashMap<>(stored);
                    unfinished.forEach(index -> states.put(index, new IndexerState("invalid", "")));
                    RebuildOrder order = new RebuildOrder(RebuildOrder.Shop.of(jobs), locks, states, waits);
                    return obstaclesOf(due, order);
                }));
    }

    @Override
    public Future<Map<String, String>> jobsLeftToPolls(List<String> due) {
        return new StatesInDatabase(database)
                .readIndexers(jobs.indexers())
                .compose(states -> jobs.rebuildLocks().map(locks -> {
                    RebuildOrder order = new RebuildOrder(RebuildOrder.Shop.of(jobs), locks, states, waits);
                    order.expectQueuedRuns();
                    Map<String, String> obstacles = obstaclesOf(due, order);
                    obstacles
                            .keySet()
                            .removeIf(job -> !states.getOrDefault(job, IndexerState.UNKNOWN)
                                    .invalid());
                    return obstacles;
                }));
    }

    private static Map<String, String> obstaclesOf(List<String> due, RebuildOrder order) {
        Map<String, String> obstacles = new LinkedHashMap<>();
        for (String job : due.stream().sorted(order.sourcesFirst()).toList()) {
            order.enqueue(job, WHOLE_CALL).ifPresent(other -> obstacles.put(job, other));
        }
        return obstacles;
    }

    private static boolean isHeldBy(String ownerToken, LockStatus lock) {
        return lock.holder()
                .filter(holder -> holder.ownerToken().equals(ownerToken))
                .isPresent();
    }

    @Override
    public Future<Map<String, String>> lockHolders() {
        return new ApplicationLocks(jobs, database)
                .read()
                .map(held -> held.indexes().values().stream()
                        .collect(Collectors.toMap(HeldLocks.Lock::indexer, HeldLocks.Lock::holder)));
    }

    @Override
    public Future<Map<String, Status>> read(List<String> indexes) {
        // The records of outdated indexes are read before the states, because PHP invalidates such an index before it
        // deletes the record.
        return readOutdated()
                .compose(outdated -> new StatesInDatabase(database)
                        .readIndexers(Set.copyOf(indexes))
                        .map(states -> {
                            Map<String, Status> statuses = new LinkedHashMap<>();
                            indexes.forEach(index ->
                                    statuses.put(index, statusOf(states.getOrDefault(index, IndexerState.UNKNOWN))));
                            outdated.forEach(index -> statuses.replace(index, Status.VALID, Status.INVALID));
                            return statuses;
                        }));
    }

    /**
     * The indexes that {@code OutdatedIndexes.php} is certain to invalidate. Empty if the {@code flag} table is
     * unreadable, because the grant on that table is optional.
     */
    private Future<List<String>> readOutdated() {
        return database.readFlags("outdated_")
                .map(records -> records.entrySet().stream()
                        .filter(record -> record.getValue().containsKey("certain"))
                        .map(Map.Entry::getKey)
                        .toList())
                .otherwise(List.of());
    }

    @Override
    public Future<Boolean> isRepairDue(List<String> indexes) {
        return database.readFlags("due_repair_")
                .map(records -> indexes.stream().anyMatch(records::containsKey))
                .otherwise(false);
    }

    @Override
    public Future<List<Problem>> unrepaired(List<String> indexes) {
        return OverlapProblems.read(database, Set.copyOf(indexes));
    }

    /**
     * The catalog indexers on "Update on Save". Selects the scheduled views and removes them from the list, because a
     * view that has never been scheduled may have no row.
     */
    Future<List<String>> updatedOnSave() {
        String scheduled = "SELECT view_id FROM %s WHERE mode = 'enabled'".formatted(database.table("mview_state"));
        return ShopReport.read(database)
                .otherwise(Optional.empty())
                .compose(report -> database.ask(scheduled).map(rows -> {
                    Set<String> onSave =
                            new TreeSet<>(report.map(ShopReport::indexers).orElseGet(this::knownToBeEnabled));
                    onSave.retainAll(StandardIndexers.CATALOG);
                    rows.forEach(row -> onSave.remove(String.valueOf(row.getValue(0))));
                    return List.copyOf(onSave);
                }));
    }

    /**
     * The indexers that count as enabled without a report. The flat catalog is always declared but usually turned off,
     * so its indexers count only if Magento's list of indexers is available and they have jobs.
     */
    private Set<String> knownToBeEnabled() {
        boolean listed = Warning.in(jobs.configuration(), Warning.Kind.INDEXERS_NOT_LISTED)
                .isEmpty();
        Set<String> enabled = jobs.indexers();
        enabled.removeIf(id -> id.endsWith("_flat") && !(listed && names().contains(id)));
        return enabled;
    }

    private static Status statusOf(IndexerState state) {
        return Stream.of(Status.values())
                .filter(status -> status.name().equalsIgnoreCase(state.status()))
                .findFirst()
                .orElse(Status.INVALID);
    }

    @Override
    public Future<List<String>> rebuildingWithoutLock(List<String> indexes) {
        StatesInDatabase states = new StatesInDatabase(database);
        return states.readIndexers(Set.copyOf(indexes)).compose(before -> {
            Map<String, Future<Boolean>> explained = new TreeMap<>();
            before.forEach((index, state) -> {
                if (state.working()) {
                    explained.put(index, jobs.isExplainedByCurrentOrPastRun(index, state));
                }
            });
            // Reads the states again, because a run may have ended between the reads of its state and of its lock.
            return Future.all(List.copyOf(explained.values()))
                    .compose(done -> states.readIndexers(explained.keySet()))
                    .map(after -> explained.entrySet().stream()
                            .filter(answer -> !answer.getValue().result())
                            .map(Map.Entry::getKey)
                            .filter(index -> Objects.equals(before.get(index), after.get(index)))
                            .toList());
        });
    }

    @Override
    public Future<Void> invalidate(List<String> indexes, Status... from) {
        return new StatesInDatabase(database)
                .invalidate(
                        indexes,
                        Stream.of(from)
                                .map(status -> status.name().toLowerCase(Locale.ROOT))
                                .toList());
    }
}
