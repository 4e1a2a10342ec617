package io.github.indexercoordinator.lock;

import static io.github.indexercoordinator.testing.LockInputs.observation;
import static io.github.indexercoordinator.testing.LockInputs.repeatableTerms;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.Decision.Answer;
import io.github.indexercoordinator.lock.Decision.Kind;
import io.github.indexercoordinator.lock.Decision.Terms;
import io.github.indexercoordinator.time.BootClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule by which {@link Decision} grants, queues or skips a run. */
final class DecisionTest {
    private static final long SECOND = 1_000_000;
    private static final long NOW = 1_000 * SECOND;
    private static final Duration RECEIVED_AT = Duration.ofSeconds(50);
    private static final Terms QUEUE = repeatableTerms("web1", true, Duration.ofHours(12));
    private static final Terms SKIP = repeatableTerms("web1", false, Duration.ofHours(12));

    private static TriggerRequest trigger(String id) {
        return new TriggerRequest(Optional.of(id).filter(text -> !text.isEmpty()), "test", RECEIVED_AT);
    }

    /** Returns the ledger of an unfinished run that started {@code ago} seconds ago. */
    private static Ledger begun(long ago) {
        long fence = NOW - ago * SECOND;
        return Ledger.NONE.started(new LastRun(
                fence, "other", 1, RunInfo.started("web2", Ledger.Request.NONE, RunInfo.Reason.TRIGGER, fence)));
    }

    private static Ledger completed(Ledger running) {
        return running.ended(running.last().ended(RunOutcome.SUCCEEDED, "", 0), true);
    }

    private static Answer decide(Ledger ledger, boolean own, boolean other, Terms terms, TriggerRequest... triggers) {
        return Decision.decide(ledger, List.of(triggers), observation(own, other, NOW, RECEIVED_AT), terms, "mine");
    }

    @Test
    void triggerIsGrantedIfAllLocksAreFree() {
        Answer answer = decide(Ledger.NONE, false, false, QUEUE, trigger("t"));
        assertEquals(Kind.GRANTED, answer.kind());
        assertEquals("mine", answer.ledger().last().ownerToken());
        assertTrue(answer.ledger().fence() >= NOW);
        assertTrue(answer.ledger().hasPendingRun());
    }

    @Test
    void queuedTriggerUsesTheClockOfTheStoreThatIsFurthestBehind() {
        LockObservation locks = new LockObservation(
                false, false, false, NOW, NOW - SECOND, 0, 0, RECEIVED_AT, List.of(), LockObservation.Doubt.NONE);

        Answer stored = Decision.decide(Ledger.NONE, List.of(trigger("t")), locks.blocked(), QUEUE, "mine");

        assertEquals(NOW - SECOND, stored.ledger().wantedFence());
    }

    @ParameterizedTest
    @ValueSource(strings = {"reindex-required", "changelog"})
    void runForAPartialAndAFullTriggerIsAFullRun(String source) {
        TriggerRequest partial = new TriggerRequest(Optional.of("part"), source, RECEIVED_AT);
        TriggerRequest earlier = new TriggerRequest(Optional.of("part"), source, RECEIVED_AT.minusSeconds(1));
        Ledger queuedPartial = decide(Ledger.NONE, false, true, QUEUE, earlier).ledger();
        Ledger queuedWhole =
                decide(Ledger.NONE, false, true, QUEUE, trigger("t")).ledger();
        Ledger queuedBoth =
                decide(queuedPartial, false, true, QUEUE, trigger("t")).ledger();

        assertThat(List.of(
                        decide(queuedBoth, false, false, QUEUE),
                        decide(queuedWhole, false, false, QUEUE, partial),
                        decide(Ledger.NONE, false, false, QUEUE, trigger("t"), partial)))
                .extracting(answer -> answer.ledger().last().info().source())
                .containsOnly("test");
        assertThat(decide(queuedPartial, false, false, QUEUE)
                        .ledger()
                        .last()
                        .info()
                        .source())
                .isEqualTo(source);
    }

    private static Ledger partialRunSince(long ago) {
        long fence = NOW - ago * SECOND;
        Ledger.Request request = new Ledger.Request("part", "reindex-required", 1);
        return Ledger.NONE.started(
                new LastRun(fence, "other", 1, RunInfo.started("web2", request, RunInfo.Reason.TRIGGER, fence)));
    }

    @Test
    void fullTriggerIsQueuedBehindAPartialRunAlthoughTheJobSkips() {
        Ledger running = partialRunSince(9);
        TriggerRequest slot = new TriggerRequest(
                Optional.of("slot"),
                "schedule",
                RECEIVED_AT,
                Optional.empty(),
                Optional.of(RECEIVED_AT.minusSeconds(8)),
                false,
                "");

        for (TriggerRequest full : List.of(trigger("t"), slot, receivedAgo(Duration.ofSeconds(10)))) {
            Answer queued = decide(running, true, false, SKIP, full);
            Answer next = decide(completed(queued.ledger()), false, false, SKIP);

            assertThat(queued.kind()).isEqualTo(Kind.WAITS);
            assertThat(next.kind()).isEqualTo(Kind.GRANTED);
            assertThat(next.ledger().last().info().source()).isEqualTo(full.source());
        }
    }

    @Test
    void completedPartialRunSettlesNoFullTriggerWithinTheMinimumInterval() {
        Answer answer = decide(completed(partialRunSince(9)), false, false, SKIP, receivedAgo(Duration.ofSeconds(10)));

        assertThat(answer.kind()).isEqualTo(Kind.GRANTED);
    }

    @ParameterizedTest
    @CsvSource({"true, GRANTED", "false, SETTLED"})
    void completedRetrySettlesAFullTriggerOnlyIfItWasAFullRun(boolean onlyInvalid, Kind expected) {
        long fence = NOW - 9 * SECOND;
        Ledger.Request request = new Ledger.Request("part", "retry", 2);
        Ledger retried = new Retry(fence - SECOND, "web2", "part", 1, 1, fence, 0, 1, onlyInvalid)
                .storeIn(completed(begun(10)))
                .started(new LastRun(
                        fence, "other", 1, RunInfo.started("web2", request, RunInfo.Reason.TRIGGER, fence)));

        Answer answer = decide(completed(retried), false, false, SKIP, receivedAgo(Duration.ofSeconds(10)));

        assertThat(answer.kind()).isEqualTo(expected);
    }

    @Test
    void partialRunCoversAnotherPartialTrigger() {
        TriggerRequest partial = new TriggerRequest(Optional.of("next"), "reindex-required", RECEIVED_AT);

        assertThat(decide(partialRunSince(9), true, false, SKIP, partial).kind())
                .isEqualTo(Kind.COVERED);
    }

    @Test
    void noRunIsPendingWithoutATrigger() {
        assertEquals(Kind.SETTLED, decide(Ledger.NONE, false, false, QUEUE).kind());
        assertEquals(
                Kind.SETTLED, decide(completed(begun(9)), false, false, QUEUE).kind());
    }

    @Test
    void unfinishedRunWithoutALockIsTakenOver() {
        Answer answer = decide(begun(9), false, false, QUEUE);
        assertEquals(Kind.GRANTED, answer.kind());
        assertEquals(RunInfo.Reason.TAKEOVER, answer.ledger().last().info().reason());
        assertEquals(2, answer.ledger().last().info().attempt());
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void runAfterARetractedRepeatIsStillARepeat(boolean grantWasStored, boolean handedOff) {
        RunInfo next = nextRun(afterRetractedGrant(interrupted(handedOff), grantWasStored));

        assertThat(next.reason()).isEqualTo(RunInfo.Reason.HANDOFF);
        assertThat(next.attempt()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void cancelledRunIsNotRepeatedWhicheverGrantIsRetracted(boolean grantWasStored, boolean handedOff) {
        Ledger interrupted = interrupted(handedOff);
        Ledger retractedBefore = cancelledAndTriggered(afterRetractedGrant(interrupted, grantWasStored), NOW + 1000);
        Ledger retractedAfter = afterRetractedGrant(cancelledAndTriggered(interrupted, NOW - SECOND), grantWasStored);

        assertThat(List.of(nextRun(retractedBefore), nextRun(retractedAfter)))
                .extracting(RunInfo::attempt)
                .containsOnly(1);
        assertThat(nextRun(retractedBefore).previousRun()).isEmpty();
    }

    private static Ledger interrupted(boolean handedOff) {
        Ledger died = begun(9);
        return handedOff ? died.ended(died.last().ended(RunOutcome.INTERRUPTED, "", NOW / 1000), false) : died;
    }

    private static Ledger cancelledAndTriggered(Ledger ledger, long clock) {
        return Cancellation.dropPending(ledger, "ops", clock)
                .requested(clock + 1, new Ledger.Request("t", "", clock / 1000));
    }

    private static Ledger afterRetractedGrant(Ledger before, boolean grantWasStored) {
        Ledger granted = decide(before, false, false, QUEUE).ledger();
        return (grantWasStored ? granted : before).ended(granted.last().retracted(before.last(), NOW / 1000), false);
    }

    private static RunInfo nextRun(Ledger ledger) {
        Answer next =
                Decision.decide(ledger, List.of(), observation(false, false, NOW + SECOND, RECEIVED_AT), QUEUE, "next");
        assertThat(next.kind()).isEqualTo(Kind.GRANTED);
        return next.ledger().last().info();
    }

    @Test
    void coveredTriggerIsSettledWhenASecondStoreShowsTheRunsEnd() {
        Ledger released = completed(begun(9));
        Ledger covered = decide(begun(9), true, false, SKIP, trigger("t")).ledger();

        assertThat(decide(released.merge(covered), true, false, SKIP, trigger("t"))
                        .kind())
                .isEqualTo(Kind.SETTLED);
        assertThat(decide(released, true, false, SKIP, trigger("t")).kind()).isEqualTo(Kind.WAITS);
    }

    @Test
    void triggerDuringARunWaitsWithQueueAndIsCoveredWithSkip() {
        assertEquals(
                Kind.WAITS, decide(begun(9), true, false, QUEUE, trigger("t")).kind());
        assertEquals(
                Kind.COVERED, decide(begun(9), true, false, SKIP, trigger("t")).kind());
    }

    @Test
    void triggerWaitsForAGroupLockEvenWithSkip() {
        assertEquals(
                Kind.WAITS, decide(Ledger.NONE, false, true, SKIP, trigger("t")).kind());
    }

    @Test
    void triggerIdThatHasAlreadyRunIsADuplicate() {
        Ledger done =
                completed(decide(Ledger.NONE, false, false, QUEUE, trigger("t")).ledger());
        assertEquals(
                Kind.SETTLED, decide(done, false, false, QUEUE, trigger("t")).kind());
        assertEquals(
                Kind.GRANTED,
                decide(done, false, false, QUEUE, trigger("t"), later()).kind());
    }

    @Test
    void triggerAfterAnInstantRunGetsItsOwnRunDespiteTheCoarseClock() {
        // Both triggers arrive within one step of the boot clock, which ticks before the second is decided.
        Duration nextTick = RECEIVED_AT.plus(BootClock.STEP);
        TriggerRequest first = new TriggerRequest(Optional.of("first"), "test", nextTick);
        TriggerRequest second = new TriggerRequest(Optional.of("second"), "test", nextTick);
        Ledger done = completed(decide(Ledger.NONE, false, false, QUEUE, first).ledger());

        LockObservation afterTick = observation(false, false, NOW + 10_000, nextTick);
        Answer answer = Decision.decide(done, List.of(second), afterTick, QUEUE, "next");

        assertThat(answer.perTrigger()).containsExactly(Kind.GRANTED);
        assertThat(done.fence()).isEqualTo(NOW);
    }

    @Test
    void triggerQueuedOnAnOutdatedLedgerSurvivesTheRunThatTheStoreLost() {
        Ledger.Request earlier = new Ledger.Request("earlier", "test", 1);
        Ledger outdated = completed(begun(30)).requested(NOW - 20 * SECOND, earlier);
        Ledger lost = completed(begun(10));

        for (String id : List.of("t", "")) {
            Ledger queued = decide(outdated, false, true, QUEUE, trigger(id)).ledger();

            assertThat(queued.nextTrigger()).isEqualTo(earlier);
            assertThat(decide(queued.merge(lost), false, false, QUEUE).kind()).isEqualTo(Kind.GRANTED);
        }
    }

    @Test
    void pauseBlocksTriggersUntilItExpires() {
        Ledger paused = Ledger.NONE.paused(new Pause(1, NOW + SECOND, "ops", "", 0));
        assertEquals(
                Kind.PAUSED, decide(paused, false, false, QUEUE, trigger("t")).kind());
        Ledger over = Ledger.NONE.paused(new Pause(1, NOW, "ops", "", 0));
        assertEquals(
                Kind.GRANTED, decide(over, false, false, QUEUE, trigger("t")).kind());
    }

    @Test
    void runThatDiedThreeTimesIsGivenUpUntilANewTrigger() {
        Ledger ledger = begun(30);
        for (int node = 0; node < 2; node++) {
            ledger = decide(ledger, false, false, QUEUE).ledger();
            ledger = ledger.started(new LastRun(
                    ledger.fence(),
                    "node" + node,
                    ledger.last().tries(),
                    ledger.last().info()));
        }
        Answer answer = decide(ledger, false, false, QUEUE);
        assertEquals(Kind.GIVEN_UP, answer.kind());
        assertTrue(!answer.ledger().hasPendingRun());
        assertEquals(
                Kind.GRANTED,
                decide(answer.ledger(), false, false, QUEUE, later()).kind());
    }

    /** Returns a trigger that arrives after the last run has started. */
    private static TriggerRequest later() {
        return new TriggerRequest(Optional.empty(), "test", RECEIVED_AT.plusSeconds(1));
    }

    @Test
    void execIsGrantedDespiteAPause() {
        Ledger paused = Ledger.NONE.paused(new Pause(1, NOW + SECOND, "ops", "", 0));
        Answer answer =
                Decision.exec(paused, observation(false, false, NOW, RECEIVED_AT), RunInfo.exec("web1"), "mine");
        assertEquals(Kind.GRANTED, answer.kind());
        assertTrue(!answer.ledger().hasPendingRun());
    }

    @Test
    void execCoversNoTriggerAndIsNotRepeated() {
        LockObservation free = observation(false, false, NOW - 9 * SECOND, RECEIVED_AT.minusSeconds(9));
        Ledger held =
                Decision.exec(Ledger.NONE, free, RunInfo.exec("web2"), "other").ledger();
        Answer first = decide(held, true, false, SKIP, trigger("t"));
        assertEquals(Kind.WAITS, first.kind());
        assertEquals(
                Kind.WAITS,
                decide(first.ledger(), true, false, SKIP, trigger("u")).kind());
        Answer after = decide(first.ledger(), false, false, SKIP);
        assertEquals(Kind.GRANTED, after.kind());
        assertEquals(RunInfo.Reason.QUEUED, after.ledger().last().info().reason());
    }

    @Test
    void backdatedTriggerIsNoDuplicateOfAnExecWhoseQueuedTriggerWasCancelled() {
        LockObservation free = observation(false, false, NOW - 5 * SECOND, RECEIVED_AT.minusSeconds(5));
        Ledger held =
                Decision.exec(Ledger.NONE, free, RunInfo.exec("web2"), "other").ledger();
        TriggerRequest backdated = new TriggerRequest(Optional.empty(), "test", RECEIVED_AT.minusSeconds(10));
        Ledger cancelled = Cancellation.dropPending(
                decide(held, true, false, SKIP, backdated).ledger(), "ops", NOW);

        assertThat(decide(cancelled, true, false, SKIP, backdated).perTrigger()).containsExactly(Kind.WAITS);
    }

    @Test
    void queuedRunDropsTheIdOfATriggerThatAnotherStoreShowsAsCompleted() {
        Ledger queued = decide(Ledger.NONE, false, true, QUEUE, trigger("t")).ledger();
        Ledger ranElsewhere = completed(decide(queued, false, false, QUEUE).ledger());
        Ledger queuedAgain = queued.requested(NOW + SECOND, queued.nextTrigger());

        Answer next = decide(queuedAgain.merge(ranElsewhere), false, false, QUEUE);

        assertThat(next.kind()).isEqualTo(Kind.GRANTED);
        assertThat(next.ledger().last().info().triggerId()).isEmpty();
    }

    @Test
    void queuedTriggerSurvivesARevocationAlthoughAStoresClockIsBehindTheRunsStart() {
        Ledger queued = decide(begun(-1), true, false, QUEUE, trigger("t")).ledger();

        Answer next = decide(queued.revoked("ops", NOW / 1000), false, false, QUEUE);

        assertThat(next.kind()).isEqualTo(Kind.GRANTED);
        assertThat(next.ledger().last().info().triggerId()).isEqualTo("t");
    }

    @Test
    void queuedRunKeepsItsTriggerWhenAnExecRunsFirst() {
        Ledger queued =
                completed(decide(begun(9), true, false, QUEUE, trigger("t")).ledger());
        RunInfo run = decide(afterExec(queued, RunInfo.exec("web2")), false, false, QUEUE)
                .ledger()
                .last()
                .info();
        assertThat(run.triggerId()).isEqualTo("t");
        assertThat(run.source()).isEqualTo("test");
    }

    @Test
    void socketLockKeepsTheJobsFailuresAndExecClearsThem() {
        Ledger failed = begun(9).ended(begun(9).last().ended(RunOutcome.FAILED, "", 1), true);
        assertThat(afterExec(failed, RunInfo.exec("web2", "of root"))
                        .last()
                        .info()
                        .failures()
                        .times())
                .isOne();
        assertThat(afterExec(failed, RunInfo.exec("web2"))
                        .last()
                        .info()
                        .failures()
                        .times())
                .isZero();
    }

    @Test
    void resumeContinuesOnlyAnUnfinishedRunThatNothingHasFollowed() {
        LockObservation free = observation(false, false, NOW, RECEIVED_AT);
        Ledger held =
                Decision.exec(Ledger.NONE, free, RunInfo.exec("web1"), "mine").ledger();
        assertThat(Decision.resume(held, free, "mine")).isEqualTo(new Answer(Kind.GRANTED, held, true, List.of()));

        Ledger ended = held.ended(held.last().execEnded(RunOutcome.SUCCEEDED, 1), false);
        assertThat(List.of(
                        Decision.resume(held, free, "other"),
                        Decision.resume(held, observation(true, false, NOW, RECEIVED_AT), "mine"),
                        Decision.resume(held, observation(false, true, NOW, RECEIVED_AT), "mine"),
                        Decision.resume(ended, free, "mine"),
                        Decision.resume(afterExec(held, RunInfo.exec("web2")), free, "mine"),
                        Decision.resume(Ledger.NONE, free, "mine")))
                .noneMatch(Answer::granted);
    }

    private static TriggerRequest receivedAgo(Duration age) {
        return new TriggerRequest(Optional.empty(), "test", RECEIVED_AT.minus(age));
    }

    private static TriggerRequest followUp(FollowUp followUp, String id) {
        return new TriggerRequest(
                Optional.of(id), followUp.cause(), RECEIVED_AT, Optional.of(followUp), Optional.empty());
    }

    @Test
    void runCoversOnlyTheTriggersThatArrivedUpToItsStart() {
        TriggerRequest atStart = receivedAgo(Duration.ofSeconds(9));
        TriggerRequest afterStart = receivedAgo(Duration.ofSeconds(9).minusNanos(1000));

        assertThat(decide(begun(9), true, false, QUEUE, atStart, afterStart).perTrigger())
                .containsExactly(Kind.COVERED, Kind.WAITS);
        assertThat(decide(completed(begun(9)), false, false, QUEUE, atStart, afterStart)
                        .perTrigger())
                .containsExactly(Kind.SETTLED, Kind.GRANTED);
        assertThat(decide(begun(0), true, false, QUEUE, trigger("")).kind()).isEqualTo(Kind.COVERED);
    }

    @Test
    void deadRunCoversNoTriggerWhileAGroupDelaysItsRepeat() {
        Answer answer = decide(begun(9), false, true, SKIP, receivedAgo(Duration.ofSeconds(10)));

        assertThat(answer.perTrigger()).containsExactly(Kind.WAITS);
    }

    @Test
    void newRunsHaveLargerFencingTokensEvenIfTheClockWasSetBack() {
        Ledger future = completed(begun(-9));
        LockObservation free = observation(false, false, NOW, RECEIVED_AT);

        assertThat(List.of(
                        decide(future, false, false, QUEUE, trigger("t")),
                        decide(begun(-9), false, false, QUEUE),
                        Decision.exec(future, free, RunInfo.exec("web1"), "mine")))
                .allMatch(Answer::granted)
                .extracting(answer -> answer.ledger().fence())
                .containsOnly(future.fence() + 1);
    }

    @Test
    void runCoversAQueuedTriggerEvenIfTheClockWasSetBack() {
        Ledger queued = Ledger.NONE.requested(NOW + SECOND, Ledger.Request.NONE);

        assertThat(completed(decide(queued, false, false, QUEUE).ledger()).hasPendingRun())
                .isFalse();
    }

    @Test
    void triggerIdIsADuplicateOnlyWithinItsWindow() {
        Terms window = repeatableTerms("web1", true, Duration.ofSeconds(9));
        Map<String, Long> nineSecondsOld = Map.of(TriggerRequest.key("t"), NOW - 9 * SECOND);
        Map<String, Long> younger = Map.of(TriggerRequest.key("t"), NOW - 9 * SECOND + 1);
        Ledger done = completed(begun(5));

        assertThat(decide(done.withTriggerIds(younger), false, false, window, trigger("t"))
                        .kind())
                .isEqualTo(Kind.SETTLED);
        assertThat(decide(done.withTriggerIds(nineSecondsOld), false, false, window, trigger("t"))
                        .kind())
                .isEqualTo(Kind.GRANTED);
    }

    @Test
    void triggerIdIsMarkedAsSkippedOnlyDuringAnActiveRun() {
        String key = TriggerRequest.key("t");
        TriggerRequest early = new TriggerRequest(Optional.of("t"), "test", RECEIVED_AT.minusSeconds(10));

        assertThat(SkippedIds.contains(
                        decide(begun(9), true, false, SKIP, trigger("t")).ledger(), key))
                .isTrue();
        assertThat(SkippedIds.contains(
                        decide(begun(9), false, false, SKIP, early).ledger(), key))
                .isFalse();
    }

    @Test
    void pauseRecordsADroppedTriggerButKeepsAPendingRun() {
        Ledger paused = begun(9).paused(new Pause(1, NOW + SECOND, "ops", "", 0));

        Answer dropped = decide(paused, false, false, QUEUE, trigger("t"));

        assertThat(DroppedTrigger.outstanding(dropped.ledger())).isPresent();
        assertThat(dropped.mustBeStored()).isTrue();
        assertThat(dropped.ledger().wantedFence()).isEqualTo(paused.wantedFence());
        assertThat(List.of(
                        decide(paused, false, false, QUEUE),
                        decide(paused, false, false, QUEUE, receivedAgo(Duration.ofSeconds(10))),
                        decide(paused, false, false, QUEUE, followUp(FollowUp.after("feed", 1), "f"))))
                .allSatisfy(answer -> {
                    assertThat(answer.ledger()).isEqualTo(paused);
                    assertThat(answer.mustBeStored()).isFalse();
                });
    }

    @Test
    void followUpGetsItsOwnRunOnce() {
        TriggerRequest after = followUp(FollowUp.after("feed", 1), "f");

        Answer queued = decide(begun(9), true, false, SKIP, after);
        Ledger done =
                completed(decide(completed(queued.ledger()), false, false, SKIP).ledger());

        assertThat(queued.kind()).isEqualTo(Kind.WAITS);
        assertThat(decide(done.withTriggerIds(Map.of()), false, false, SKIP, after)
                        .kind())
                .isEqualTo(Kind.SETTLED);
    }

    @Test
    void retryIsNotADuplicateOfItsTriggerAndCountsTheFailedAttempt() {
        Ledger running = decide(Ledger.NONE, false, false, QUEUE, trigger("t")).ledger();
        LastRun failed = running.last().ended(RunOutcome.FAILED, "", NOW / 1000);
        Ledger planned = Retry.plan(running, failed, List.of(Duration.ZERO), NOW)
                .orElseThrow()
                .storeIn(running.ended(failed, true));

        Answer retry = Decision.decide(
                planned,
                List.of(followUp(FollowUp.retryOf(failed.fence()), "t")),
                observation(false, false, NOW + SECOND, RECEIVED_AT),
                QUEUE,
                "next");

        assertThat(retry.kind()).isEqualTo(Kind.GRANTED);
        assertThat(retry.ledger().last().info().attempt()).isEqualTo(2);
    }

    @Test
    void slotThatAnExecHasTakenStartsNoRun() {
        LockObservation free = observation(false, false, NOW - 9 * SECOND, RECEIVED_AT.minusSeconds(9));
        Ledger held = new SlotCall("slot", free.readAt(), "")
                .decide(Ledger.NONE, free, RunInfo.exec("web2"), "exec")
                .ledger();
        Ledger ended = held.ended(held.last().execEnded(RunOutcome.SUCCEEDED, NOW / 1000), false);

        assertThat(decide(ended, false, false, QUEUE, trigger("slot"), trigger("next slot"))
                        .perTrigger())
                .containsExactly(Kind.SETTLED, Kind.GRANTED);
    }

    @ParameterizedTest
    @CsvSource({"1, SETTLED", "3, GRANTED"})
    void restoredRunCoversALateSlotIfItsNodesClockWasSlightlyAhead(int secondsBeforeSlot, Kind expected) {
        Duration slotAt = RECEIVED_AT.minusSeconds(30);
        TriggerRequest late =
                new TriggerRequest(Optional.of("slot"), "schedule", slotAt, Optional.empty(), Optional.of(slotAt));
        Ledger waiting = decide(Ledger.NONE, false, true, QUEUE, late).ledger();

        Ledger restored = waiting.merge(completed(begun(30 + secondsBeforeSlot)));

        assertThat(decide(restored, false, false, QUEUE).kind()).isEqualTo(expected);
    }

    @Test
    void execWaitsForTheJobsLockAndForItsGroups() {
        assertThat(List.of(observation(true, false, NOW, RECEIVED_AT), observation(false, true, NOW, RECEIVED_AT)))
                .map(locks -> Decision.exec(Ledger.NONE, locks, RunInfo.exec("web1"), "mine"))
                .containsOnly(new Answer(Kind.WAITS, Ledger.NONE, false, List.of()));
    }

    @Test
    void runThatMayStartOnlyOnceIsAbandonedInsteadOfRepeated() {
        Terms once = new Terms("web1", true, Duration.ofHours(12), /* atMostOnce= */ true);
        Ledger dead = decide(Ledger.NONE, false, false, once, trigger("t")).ledger();
        LockObservation free = observation(false, false, NOW + SECOND, RECEIVED_AT);

        Answer poll = Decision.decide(dead, List.of(), free, QUEUE, "next");
        Answer exec = Decision.exec(dead, free, RunInfo.exec("web2"), "next");

        assertThat(poll.kind()).isEqualTo(Kind.GIVEN_UP);
        assertThat(List.of(poll.ledger(), exec.ledger())).allSatisfy(ledger -> {
            assertThat(ledger.hasPendingRun()).isFalse();
            assertThat(AbandonedRun.newest(ledger)).isPresent();
        });
    }

    @Test
    void repeatOfAFullRunStaysFullAfterAPartialTrigger() {
        TriggerRequest partial = new TriggerRequest(Optional.empty(), "changelog", RECEIVED_AT);
        Ledger whole = begun(9).started(new LastRun(
                NOW - 8 * SECOND,
                "other",
                1,
                RunInfo.started("web2", new Ledger.Request("", "test", 1), RunInfo.Reason.TRIGGER, NOW - 8 * SECOND)));

        Ledger repeat = decide(whole, false, false, QUEUE, partial).ledger();
        Ledger queuedBehindGroup = decide(whole, false, true, QUEUE, partial).ledger();
        Ledger queuedBehindRun = decide(whole, true, false, QUEUE, receivedAgo(Duration.ofSeconds(10)), partial)
                .ledger();

        assertThat(repeat.last().info().source()).isEqualTo("test");
        assertThat(queuedBehindGroup.nextTrigger().source()).isEqualTo("test");
        assertThat(queuedBehindRun.nextTrigger().source()).isEqualTo("changelog");
    }

    @Test
    void repeatedRunTakesTheIdOfAQueuedTrigger() {
        Ledger queued = decide(begun(9), true, false, QUEUE, trigger("t")).ledger();

        assertThat(nextRun(queued).triggerId()).isEqualTo("t");
    }

    @Test
    void queuedRunKeepsItsTriggerAfterADeadExecOrARetractedGrant() {
        Ledger queued =
                completed(decide(begun(9), true, false, QUEUE, trigger("t")).ledger());
        LockObservation free = observation(false, false, NOW, RECEIVED_AT);
        Ledger deadExec =
                Decision.exec(queued, free, RunInfo.exec("web2"), "exec").ledger();

        assertThat(List.of(nextRun(deadExec), nextRun(afterRetractedGrant(queued, true))))
                .extracting(RunInfo::triggerId)
                .containsOnly("t");
    }

    @Test
    void newDeploymentKeepsThePreviousDeploymentsFailure() {
        LockObservation free = observation(false, false, NOW, RECEIVED_AT);
        RunInfo deployment = RunInfo.exec("web1", RunKind.DEPLOYMENT).withStart(1);
        Ledger first = Decision.exec(Ledger.NONE, free, deployment, "first").ledger();
        Ledger failed = first.ended(first.last().execFailed("exit code 1", 2), false);

        assertThat(Decision.exec(failed, free, deployment, "second").ledger().fields())
                .containsKey("failure");
    }

    private static Ledger afterExec(Ledger ledger, RunInfo info) {
        Ledger held = Decision.exec(ledger, observation(false, false, NOW + SECOND, RECEIVED_AT), info, "exec")
                .ledger();
        return held.ended(held.last().execEnded(RunOutcome.SUCCEEDED, 2), false);
    }
}
