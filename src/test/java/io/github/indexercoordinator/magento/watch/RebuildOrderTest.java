package io.github.indexercoordinator.magento.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.lock.DisabledMark;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.magento.plan.IndexerState;
import io.github.indexercoordinator.magento.plan.IndexerStates;
import io.github.indexercoordinator.magento.plan.RebuildOrder;
import io.github.indexercoordinator.magento.plan.RebuildWaits;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the order in which polls trigger the jobs of different groups when one job's index reads another's. */
final class RebuildOrderTest {
    private static final String ATTRIBUTES = "catalog_product_attribute";
    private static final String CATEGORIES = "catalog_product_category";
    private static final String PRICE = "catalog_product_price";
    private static final String RULES = "catalogrule_product";
    private static final String FEED = "feed";

    private final Map<String, String> groups = new LinkedHashMap<>();
    private final Map<String, IndexerState> states = new HashMap<>();
    private final Map<String, LastRun> lastRuns = new HashMap<>();
    private final Map<String, String> owners = new HashMap<>();
    private final Set<String> paused = new HashSet<>();
    private final Set<String> disabled = new HashSet<>();
    private final Set<String> queued = new HashSet<>();
    private final List<String> triggered = new ArrayList<>();
    private final RebuildWaits waits = new RebuildWaits();
    private Instant now = Instant.parse("2026-11-30T10:00:30Z");

    RebuildOrderTest() {
        groups.put(ATTRIBUTES, ATTRIBUTES);
        Stream.of(CATEGORIES, PRICE, FEED).forEach(job -> groups.put(job, "catalog"));
    }

    /** Returns the (dependent, source) pairs of the PHP constant {@code Views::UNDECLARED_SOURCES}. */
    static Stream<Arguments> undeclaredSources() throws IOException {
        String views = Files.readString(Path.of("src/main/resources/magento/Changelog/Views.php"));
        String php = views + Files.readString(Path.of("src/main/resources/magento/Catalog/Products.php"));
        return matches("(?m)^ +self::(\\w+) => (.*)$", views)
                .flatMap(row -> valuesOf(row.group(2), php)
                        .flatMap(source ->
                                valuesOf("::" + row.group(1), php).map(reader -> Arguments.of(reader, source))));
    }

    private static Stream<String> valuesOf(String expression, String php) {
        if (expression.startsWith("'")) {
            return Stream.of(expression.replace("'", ""));
        }
        return matches("::(\\w+)", expression)
                .map(name -> matches("const " + name.group(1) + " = (.*);", php)
                        .findFirst()
                        .orElseThrow())
                .flatMap(constant -> valuesOf(constant.group(1), php));
    }

    private static Stream<MatchResult> matches(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results();
    }

    @ParameterizedTest
    @MethodSource("undeclaredSources")
    void dependentInADifferentGroupFollowsItsSource(String dependent, String source) {
        groups.clear();
        groups.put(dependent, "first");
        groups.put(source, "second");
        mark("invalid", dependent, source);
        assertThat(poll()).containsExactly(source);

        start(source);
        assertThat(poll()).isEmpty();

        end(source, "valid");
        assertThat(poll()).containsExactly(dependent);
    }

    @Test
    void dependentWaitsForTheWholeRunThatHasRebuiltItsSource() {
        mark("invalid", ATTRIBUTES, CATEGORIES);
        start(CATEGORIES);
        mark("valid", CATEGORIES);

        assertThat(polls(30)).isEmpty();
    }

    @Test
    void runThatRebuildsNoSourceDelaysNothing() {
        mark("invalid", ATTRIBUTES, PRICE);
        assertThat(poll()).containsExactlyInAnyOrder(ATTRIBUTES, PRICE);

        start(PRICE);
        assertThat(poll()).containsExactly(ATTRIBUTES);
    }

    @Test
    void sourceWaitsForTheRunningRebuildOfItsDependent() {
        start(ATTRIBUTES);
        mark("invalid", CATEGORIES, PRICE, FEED);
        assertThat(poll()).isEmpty();

        end(ATTRIBUTES, "invalid");
        assertThat(poll()).containsExactly(CATEGORIES);
    }

    @Test
    void extensionIndexIsRebuiltAfterTheCatalogIndexes() {
        mark("invalid", ATTRIBUTES, CATEGORIES, FEED);

        assertThat(rebuildForMinutes(3, "valid")).containsExactly(CATEGORIES, ATTRIBUTES, FEED);
    }

    @Test
    void indexesThatStayInvalidTakeTurns() {
        mark("invalid", ATTRIBUTES, CATEGORIES);

        assertThat(rebuildForMinutes(4, "invalid")).containsExactly(CATEGORIES, ATTRIBUTES, CATEGORIES, ATTRIBUTES);
    }

    @Test
    void sourceIsNotStarvedByADependentThatFailsWithoutAStatusChange() {
        mark("invalid", ATTRIBUTES, CATEGORIES);
        IndexerState untouched = Objects.requireNonNull(states.get(ATTRIBUTES));
        assertThat(rebuildForMinutes(2, "invalid")).containsExactly(CATEGORIES, ATTRIBUTES);

        states.put(ATTRIBUTES, untouched);
        assertThat(poll()).containsExactly(CATEGORIES);
    }

    @Test
    void newlyStartedNodeContinuesTheSameRebuildOrder() {
        mark("invalid", ATTRIBUTES, CATEGORIES);
        assertThat(rebuildForMinutes(1, "invalid")).containsExactly(CATEGORIES);

        assertThat(poll(new RebuildWaits())).containsExactly(ATTRIBUTES);
    }

    @Test
    void pausedSourceDoesNotDelayItsDependent() {
        mark("invalid", ATTRIBUTES, CATEGORIES);
        paused.add(CATEGORIES);
        queued.add(CATEGORIES);

        assertThat(poll()).containsExactly(ATTRIBUTES);
    }

    @Test
    void waitForASourceThatNeverStartsEndsAfterFiveMinutes() {
        mark("invalid", ATTRIBUTES, CATEGORIES);

        assertThat(polls(5)).containsOnly(CATEGORIES);
        assertThat(poll()).containsExactly(CATEGORIES, ATTRIBUTES);
    }

    @Test
    void waitForASourceEndsAlthoughTheDependentIsBusyAtSomePolls() {
        mark("invalid", ATTRIBUTES, CATEGORIES);
        assertThat(polls(4)).containsOnly(CATEGORIES);

        owners.put(ATTRIBUTES, "exec");
        assertThat(poll()).containsOnly(CATEGORIES);
        owners.remove(ATTRIBUTES);

        assertThat(polls(2)).contains(ATTRIBUTES);
    }

    @Test
    void waitForASourceRestartsAfterAnotherNodeRebuildsTheDependent() {
        mark("invalid", ATTRIBUTES, CATEGORIES);
        assertThat(polls(5)).containsOnly(CATEGORIES);
        mark("valid", ATTRIBUTES);
        assertThat(poll()).containsOnly(CATEGORIES);

        mark("invalid", ATTRIBUTES);
        assertThat(polls(5)).containsOnly(CATEGORIES);
    }

    @Test
    void queuedRunOfAJobThatOtherNodesHaveDisabledDelaysNothing() {
        mark("invalid", ATTRIBUTES, CATEGORIES);
        disabled.add(CATEGORIES);
        queued.add(CATEGORIES);

        assertThat(poll()).contains(ATTRIBUTES);
    }

    @Test
    void backToBackRunsOfASourceDoNotStarveItsDependent() {
        mark("invalid", ATTRIBUTES);
        for (int run = 0; run < 5; run++) {
            start(CATEGORIES);
            assertThat(poll()).isEmpty();
        }

        start(CATEGORIES);
        assertThat(poll()).containsExactly(ATTRIBUTES);
    }

    @Test
    void sourceBlockedByAnExecDelaysItsDependentOnlyIfARunIsQueued() {
        mark("invalid", ATTRIBUTES, CATEGORIES);
        owners.put("group.catalog", "exec");
        assertThat(poll()).containsExactly(ATTRIBUTES);

        queued.add(PRICE);
        assertThat(poll()).isEmpty();
    }

    @Test
    void indirectSourceIsRebuiltFirst() {
        groups.put(PRICE, "prices");
        mark("invalid", PRICE, CATEGORIES);

        assertThat(rebuildForMinutes(2, "valid")).containsExactly(CATEGORIES, PRICE);
    }

    @Test
    void mutuallyDependentGroupsAreTriggeredTogether() {
        groups.put(RULES, "rules");
        mark("invalid", CATEGORIES, RULES, PRICE);

        assertThat(poll()).containsExactlyInAnyOrder(CATEGORIES, RULES);
    }

    /** Runs each job that is triggered, and then sets its index to {@code status}. */
    private List<String> rebuildForMinutes(int minutes, String status) {
        List<String> runs = new ArrayList<>();
        for (int minute = 0; minute < minutes; minute++) {
            for (String job : poll()) {
                start(job);
                end(job, status);
                runs.add(job);
            }
        }
        return runs;
    }

    private void mark(String status, String... indexes) {
        for (String index : indexes) {
            states.put(
                    index,
                    new IndexerState(status, now.toString().replace('T', ' ').replace("Z", "")));
        }
    }

    private void start(String job) {
        String owner = "web1:1:" + now.getEpochSecond();
        RunInfo run = new RunInfo(
                "web1",
                "slot",
                Trigger.from(TriggerOrigin.REINDEX_REQUIRED, job, "slot").source(),
                "",
                RunInfo.Reason.TRIGGER,
                1,
                "",
                "",
                now.toEpochMilli(),
                RunOutcome.NONE,
                "",
                0,
                RunInfo.Failures.NONE);
        lastRuns.put(job, new LastRun(1, owner, 0, run));
        owners.put(job, owner);
        owners.put("group." + groups.get(job), owner);
        mark("working", job);
    }

    private void end(String job, String status) {
        owners.remove(job);
        owners.remove("group." + groups.get(job));
        mark(status, job);
    }

    private List<String> polls(int minutes) {
        List<String> all = new ArrayList<>();
        for (int minute = 0; minute < minutes; minute++) {
            all.addAll(poll());
        }
        return all;
    }

    private List<String> poll() {
        return poll(waits);
    }

    /** Advances the clock by a minute, polls, and returns the jobs that the node triggered. */
    private List<String> poll(RebuildWaits ofNode) {
        now = now.plus(Duration.ofMinutes(1));
        triggered.clear();
        IndexerStates shop = new IndexerStates() {
            @Override
            public Future<Optional<Map<String, IndexerState>>> of(Set<String> indexers) {
                return Future.succeededFuture(Optional.of(states));
            }
        };
        InvalidWatch watch = new InvalidWatch(
                groups.entrySet().stream()
                        .map(job -> InvalidWatchTest.indexer(job.getKey(), job.getValue()))
                        .toList(),
                new RebuildOrder.Shop(this::rebuiltBy, List::of, List.of(FEED)),
                shop,
                ofNode,
                lock -> Future.succeededFuture(status(lock)),
                this::decide,
                () -> now);
        assertThat(watch.poll().succeeded()).isTrue();
        return List.copyOf(triggered);
    }

    private Set<String> rebuiltBy(String job) {
        return groups.keySet().stream()
                .filter(other -> Objects.equals(groups.get(other), groups.get(job)))
                .filter(other -> other.equals(job) || !other.equals(FEED))
                .collect(Collectors.toSet());
    }

    private Future<JsonObject> decide(Trigger trigger) {
        if (paused.contains(trigger.job())) {
            return Future.succeededFuture(JsonObject.of("reason", "paused"));
        }
        triggered.add(trigger.job());
        return Future.succeededFuture(JsonObject.of("reason", "trigger"));
    }

    private LockStatus status(String lock) {
        LastRun last = lastRuns.getOrDefault(lock, LastRun.NONE);
        long wantedFence = queued.contains(lock) ? last.fence() + 1 : 0;
        Pause pause = paused.contains(lock) ? new Pause(1, 60_000_000, "ops", "", 0) : Pause.NONE;
        Ledger ledger = new Ledger(last, wantedFence, 0, Ledger.NONE.nextTrigger(), pause, Map.of(), Map.of());
        if (disabled.contains(lock)) {
            ledger = ledger.with(DisabledMark.FIELD, 1, true);
        }
        Optional<Holder> holder = Optional.ofNullable(owners.get(lock))
                .map(owner -> new Holder(
                        lock,
                        owner,
                        Optional.empty(),
                        "redis",
                        Optional.of(last.info()).filter(run -> owner.equals(last.ownerToken())),
                        Optional.empty()));
        return new LockStatus(lock, ledger, 0, Map.of("redis", holder), Map.of(), Map.of());
    }
}
