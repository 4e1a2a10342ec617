package io.github.indexercoordinator.monitor.contention;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.monitor.contention.Verdict.Kind;
import io.github.indexercoordinator.monitor.contention.Verdict.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which verdicts the contention report derives from a job's history. */
class VerdictsTest {
    private final HistoryBuilder history = new HistoryBuilder();

    @Test
    void historyWithoutContentionGetsANormalVerdict() {
        assertEquals(
                "No triggers were recorded in this period.", only(Kind.QUIET).text());
        history.won(ofMinutes(5), "web1");
        assertEquals(Level.NORMAL, only(Kind.QUIET).level());
        history.skipped(ofMinutes(9), "web1", "draining");
        assertEquals(Level.NORMAL, only(Kind.UNREMARKABLE).level());
    }

    @Test
    void simultaneousTriggersOnSeveralNodesGetANormalVerdict() {
        everyMinutes(5, 12, ofMinutes(1));
        Verdict verdict = only(Kind.SAME_MOMENT);
        assertEquals(Level.NORMAL, verdict.level());
        assertTrue(verdict.text().contains("just started the run: 12 of 12."), verdict.text());
    }

    @Test
    void failingJobGetsOnlyTheFailingVerdictUntilItSucceeds() {
        everyMinutes(5, 12, ofMinutes(1));
        history.ended(ofMinutes(70), history.won(ofMinutes(69), "web1"), ofMinutes(1), "failed");
        history.ended(ofMinutes(75), history.won(ofMinutes(74), "web2"), ofMinutes(1), "timed-out");
        Verdict verdict = only(Kind.FAILING);
        assertEquals(List.of(verdict), history.verdicts());
        assertTrue(verdict.text().startsWith("Its last 2 runs failed"), verdict.text());

        history.ended(ofMinutes(80), history.won(ofMinutes(79), "web2"), ofMinutes(1));
        only(Kind.SAME_MOMENT);
    }

    @Test
    void duplicateJustAfterAShortRunCountsAsSimultaneous() {
        history.won(ofMinutes(5), "web1");
        history.skipped(ofMinutes(5).plusSeconds(1), "web2", "duplicate");
        only(Kind.SAME_MOMENT);
    }

    @Test
    void skipsInTheMiddleOfARunDoNotCountAsSimultaneous() {
        skipEverySecondTrigger(10);
        assertEquals(List.of(), of(Kind.SAME_MOMENT));
    }

    @Test
    void runThatOutlastsTheScheduleGetsARecommendedInterval() {
        skipEverySecondTrigger(10);
        Verdict verdict = only(Kind.OUTLASTS_SCHEDULE);
        assertEquals(Level.CHANGE, verdict.level());
        assertEquals(Optional.of(ofMinutes(10)), verdict.interval());
        assertTrue(verdict.text().startsWith("10 of 20 triggers"), verdict.text());
        assertTrue(verdict.text().contains("triggered every 5 min."), verdict.text());
        assertTrue(verdict.text().endsWith("Use an interval of 10 min."), verdict.text());
    }

    @Test
    void outlastsScheduleVerdictNeedsCompletedRuns() {
        history.won(ofMinutes(0), "web1");
        for (int i = 1; i <= 8; i++) {
            history.held(ofMinutes(5L * i), "web2", "web1", ofMinutes(5L * i));
        }
        assertEquals(List.of(), of(Kind.OUTLASTS_SCHEDULE));
    }

    @Test
    void interruptedRunsDoNotCountTowardsTheRunDuration() {
        for (int i = 0; i < 10; i++) {
            String run = history.won(ofMinutes(10L * i), "web1");
            history.held(ofMinutes(10L * i + 5), "web1", "web1", ofMinutes(5));
            history.ended(ofMinutes(10L * i + 8), run, ofMinutes(8), i % 2 == 0 ? "interrupted" : "lock-lost");
        }
        assertEquals(List.of(), of(Kind.OUTLASTS_SCHEDULE));
    }

    @Test
    void runsShorterThanTheIntervalGetNoOutlastsScheduleVerdict() {
        for (int i = 0; i < 20; i++) {
            Duration at = ofSeconds(26L * i);
            String run = history.won(at, "web1");
            history.ended(at.plusSeconds(11), run, ofSeconds(11));
            if (i % 4 == 0) {
                history.held(at.plusSeconds(8), "web2", "web1", ofSeconds(8));
            }
        }
        assertEquals(List.of(), of(Kind.OUTLASTS_SCHEDULE));
    }

    @Test
    void skipDuringADeadNodesLeaseDoesNotCountAsALongRun() {
        skipEverySecondTrigger(3);
        int before = late();
        String dead = history.won(ofMinutes(100), "web2");
        history.held(
                ofMinutes(101),
                "web1",
                HistoryBuilder.event()
                        .put("holder", "web2")
                        .put("holderOwner", "web2:7:" + dead)
                        .put("intoRunMs", 60_000));
        assertEquals(before + 1, late());
        history.takenOver(ofMinutes(102), "web1", "web2", dead);
        assertEquals(before, late());
    }

    private int late() {
        return new Evidence(history.timeline()).outlasted().size();
    }

    @Test
    void verdictOnFewRunsGivesTheMedianInsteadOfThe95thPercentile() {
        skipEverySecondTrigger(10);
        String few = only(Kind.OUTLASTS_SCHEDULE).text();
        assertTrue(few.contains("Of 10 completed runs, the median took 8 min and the longest 8 min."), few);
    }

    @Test
    void revokedLockGetsANormalVerdictOfItsOwn() {
        history.held(
                ofMinutes(1), "web1", HistoryBuilder.event().put("holderOwner", "revoked:web3:7:0123456789abcdef"));
        Verdict verdict = only(Kind.REVOKED);
        assertEquals(Level.NORMAL, verdict.level());
        assertTrue(verdict.text().startsWith("1 skip because the lock was revoked"), verdict.text());
    }

    @Test
    void singleSkipAmongManyRunsRecommendsNoChange() {
        everyMinutes(5, 40, ofMinutes(4));
        history.held(ofMinutes(7), "web2", "web1", ofMinutes(2));
        Verdict verdict = of(Kind.OUTLASTS_SCHEDULE).get(0);
        assertEquals(Level.NORMAL, verdict.level());
        assertEquals(Optional.empty(), verdict.interval());
    }

    @Test
    void lateCopyOfARunsOwnTriggerCountsAsSimultaneous() {
        String run = history.won(ofMinutes(1), "web1");
        history.held(
                ofMinutes(1).plusSeconds(9),
                "web2",
                HistoryBuilder.event()
                        .put("holder", "web1")
                        .put("holderOwner", "web1:7:" + run)
                        .put("intoRunMs", 9_000));
        assertEquals(List.of(), of(Kind.SAME_MOMENT), "without an id nobody knows");

        HistoryBuilder known = new HistoryBuilder();
        known.receivedByTwoNodes(ofMinutes(1), "web1", "web2", ofSeconds(9), "nightly");
        assertEquals(Kind.SAME_MOMENT, known.verdicts().get(0).kind());
    }

    @Test
    void nodeThatNeverWinsIsNamedWithItsTypicalDelay() {
        for (int i = 0; i < 20; i++) {
            Duration at = ofMinutes(5L * i);
            history.won(at, i % 2 == 0 ? "web1" : "web2");
            history.held(at.plusMillis(40), "web3", i % 2 == 0 ? "web1" : "web2", ofMillis(40));
        }
        Verdict verdict = of(Kind.NEVER_WINS).get(0);
        assertEquals(Optional.of("web3"), verdict.node());
        assertEquals(Level.LOOK, verdict.level());
        assertTrue(verdict.text().contains("20 times and never won. It typically arrives 40 ms after"), verdict.text());
    }

    @Test
    void nodeThatIsAlwaysSecondsLateGetsAdviceToCheckItsClock() {
        for (int i = 0; i < 20; i++) {
            history.won(ofMinutes(5L * i), "web1");
            history.held(ofMinutes(5L * i).plusSeconds(3), "web2", "web1", ofSeconds(3));
        }
        assertTrue(of(Kind.NEVER_WINS).get(0).text().contains("check its clock"), history.verdicts()::toString);
    }

    @Test
    void fewLostRacesCauseNoNeverWinsVerdict() {
        for (int i = 0; i < 6; i++) {
            history.won(ofMinutes(5L * i), "web1");
            history.held(ofMinutes(5L * i), "web2", "web1", ofMillis(3));
        }
        assertEquals(List.of(), of(Kind.NEVER_WINS));
    }

    @Test
    void nodeThatHasWonGetsNoNeverWinsVerdict() {
        everyMinutes(5, 40, ofMinutes(1));
        history.won(ofMinutes(500), "web2");
        assertEquals(List.of(), of(Kind.NEVER_WINS));
    }

    @Test
    void takeoverVerdictNamesTheVanishedHolder() {
        history.won(ofMinutes(1), "web2");
        history.takenOver(ofMinutes(2), "web1", "web2");
        history.takenOver(ofMinutes(62), "web3", "web2");
        Verdict verdict = only(Kind.HOLDER_VANISHED);
        assertEquals(Optional.of("web2"), verdict.node());
        assertTrue(
                verdict.text()
                        .startsWith("web2 disappeared during a run 2 times; web3 took over at 2026-11-30T01:02:00Z."),
                verdict.text());
    }

    @Test
    void givenUpRunIsReportedAsAVanishedHolder() {
        history.skipped(ofMinutes(1), "web2", "given-up");
        assertTrue(only(Kind.HOLDER_VANISHED).text().contains("given up"), history.verdicts()::toString);
    }

    @Test
    void handoffIsNotReportedAsAVanishedHolder() {
        history.handedOff(ofMinutes(2), "web1", "web2");
        assertEquals(List.of(), of(Kind.HOLDER_VANISHED));
    }

    @Test
    void onlyAnotherProgramsLockIsReportedAsAForeignHolder() {
        history.held(ofMinutes(1), "web1", HistoryBuilder.event().put("holderOwner", "shell:42:9981"));
        assertEquals(Level.LOOK, of(Kind.FOREIGN_HOLDER).get(0).level());
        HistoryBuilder ours = new HistoryBuilder();
        ours.held(ofMinutes(1), "web1", "web2", ofSeconds(1));
        assertTrue(ours.verdicts().stream().noneMatch(verdict -> verdict.kind() == Kind.FOREIGN_HOLDER));
    }

    @Test
    void duplicatesLongAfterTheRunStartAreReportedAsTooOften() {
        for (int i = 0; i < 4; i++) {
            history.won(ofMinutes(i), "web1");
            history.skipped(ofMinutes(i).plusSeconds(30), "web1", "duplicate");
        }
        assertEquals(Level.CHANGE, only(Kind.TOO_OFTEN).level());
    }

    @Test
    void duplicateJustAfterTheRunStartIsNotReportedAsTooOften() {
        history.won(ofMinutes(1), "web1");
        history.skipped(ofMinutes(1).plusSeconds(2), "web2", "duplicate");
        assertEquals(List.of(), of(Kind.TOO_OFTEN));
    }

    @Test
    void noStoreVerdictNamesTheNodeAndPrecedesTheNormalPauseVerdict() {
        history.skipped(ofMinutes(1), "web3", "unavailable");
        assertEquals(Optional.of("web3"), of(Kind.NO_STORE).get(0).node());
        assertEquals(List.of(), of(Kind.PAUSED));
        history.skipped(ofMinutes(2), "web1", "paused");
        assertEquals(Level.NORMAL, of(Kind.PAUSED).get(0).level());
        assertEquals(Kind.NO_STORE, history.verdicts().get(0).kind(), "what asks for most comes first");
    }

    @Test
    void outageOnSeveralNodesGetsOneVerdict() {
        history.skipped(ofMinutes(1), "web3", "unavailable");
        history.skipped(ofMinutes(1), "web1", "unavailable");
        history.skipped(ofMinutes(31), "web3", "unavailable");
        assertEquals(1, of(Kind.NO_STORE).size());
        String text = of(Kind.NO_STORE).get(0).text();
        assertTrue(text.matches("Did not run between \\S+:01:00Z and \\S+:31:00Z: .* to web1, web3\\. .*"), text);
    }

    /** Adds triggers at a fixed interval that both nodes receive at the same time. The nodes take turns winning. */
    private void everyMinutes(int minutes, int times, Duration work) {
        for (int i = 0; i < times; i++) {
            Duration at = ofMinutes((long) minutes * i);
            String run = history.won(at, i % 2 == 0 ? "web1" : "web2");
            history.held(at.plusMillis(3), i % 2 == 0 ? "web2" : "web1", i % 2 == 0 ? "web1" : "web2", ofMillis(3));
            history.ended(at.plus(work), run, work);
        }
    }

    /** Triggers the job every 5 min. Each run takes 8 min, so every second trigger is skipped. */
    private void skipEverySecondTrigger(int times) {
        for (int i = 0; i < times; i++) {
            Duration at = ofMinutes(10L * i);
            String run = history.won(at, "web1");
            history.held(at.plusMinutes(5), "web1", "web1", ofMinutes(5));
            history.ended(at.plusMinutes(8), run, ofMinutes(8));
        }
    }

    @CanIgnoreReturnValue
    private Verdict only(Kind kind) {
        assertEquals(
                List.of(kind), history.verdicts().stream().map(Verdict::kind).toList(), history.verdicts()::toString);
        return history.verdicts().get(0);
    }

    private List<Verdict> of(Kind kind) {
        return history.verdicts().stream()
                .filter(verdict -> verdict.kind() == kind)
                .toList();
    }
}
