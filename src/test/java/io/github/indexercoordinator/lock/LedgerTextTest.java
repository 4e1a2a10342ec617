package io.github.indexercoordinator.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.event.RunOutcome;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how failures and outcomes are stored in a ledger's text. */
final class LedgerTextTest {
    private static final String WEB2 = "web2:1:0123456789abcdef";

    @Test
    void lastFailureIsKeptWhileTheNextRunIsInProgress() {
        LastRun failed = new LastRun(1, WEB2, 1, begunOn("web2"))
                .ended(RunOutcome.FAILED, "", 7)
                .withError("cannot open ./sitemap.sh");
        LastRun next =
                new LastRun(2, "web3:1:fedcba9876543210", 1, begunOn("web3").after(failed.info()));
        Ledger ledger =
                LedgerText.read(Copy.NONE.textOf(Ledger.NONE.started(next))).ledger();
        assertEquals(
                new RunInfo.Failures(1, 7, RunError.of("cannot open ./sitemap.sh"), "web2", "0123456789abcdef"),
                ledger.last().info().failures());
    }

    @Test
    void failureInAnOlderLedgerIsAttributedToTheLastRunsNode() {
        String old =
                "{\"fence\":1,\"run\":\"" + WEB2 + "\",\"last\":{\"node\":\"web2\",\"failures\":3,\"failingSince\":7}}";
        assertEquals(
                new RunInfo.Failures(3, 7, RunError.NONE, "web2", ""),
                LedgerText.read(old).ledger().last().info().failures());
    }

    @Test
    void unknownOutcomeIsPreservedAndIsNeitherSuccessNorFailure() {
        String stored =
                "{\"format\":2,\"fence\":1,\"last\":{\"startedAt\":5,\"outcome\":\"Out_of-memory\",\"endedAt\":7}}";
        Copy copy = LedgerText.read(stored);
        RunInfo run = copy.ledger().last().info();

        assertThat(copy.fault()).isEmpty();
        assertThat(LedgerText.write(copy.ledger(), UnknownFields.NONE)).isEqualTo(stored);
        assertThat(run.outcome().isRecorded()).isTrue();
        assertThat(run.outcome().isCutShort()).isFalse();
        assertThat(RunStats.NONE.including(run)).isEqualTo(new RunStats(5, 7, 0, 0, List.of(), List.of()));
        RunInfo failing = begunOn("web2").ended(RunOutcome.FAILED, "", 3, "r1");
        assertThat(failing.ended(run.outcome(), "", 7, "r2").failures()).isEqualTo(failing.failures());
    }

    @ParameterizedTest
    @CsvSource({
        "interrupted and not repeated (onInterrupt: fail),true",
        "interrupted and not repeated (exec --slot),true",
        "interrupted,false"
    })
    void storedErrorTextIdentifiesAnAbandonedRun(String error, boolean abandoned) {
        String stored = "{\"format\":2,\"last\":{\"failures\":1,\"error\":\"" + error + "\"}}";
        Ledger ledger = LedgerText.read(stored).ledger();

        assertThat(AtMostOnce.lastFailureWasAbandoned(ledger)).isEqualTo(abandoned);
        assertThat(LedgerText.write(ledger, UnknownFields.NONE)).isEqualTo(stored);
    }

    @Test
    void runThatNeverStartedIsStoredAsInterruptedWithADetail() {
        LastRun run = new LastRun(1, WEB2, 0, begunOn("web2")).neverStarted(7);
        String stored = Copy.NONE.textOf(Ledger.NONE.started(run));

        assertThat(stored).contains("\"outcome\":\"interrupted\",\"detail\":\"never started\"");
        assertThat(LedgerText.read(stored).ledger().last().info().outcome()).isEqualTo(RunOutcome.NEVER_STARTED);
    }

    private static RunInfo begunOn(String node) {
        return RunInfo.started(node, Ledger.Request.NONE, RunInfo.Reason.TRIGGER, 1000);
    }
}
