package io.github.indexercoordinator.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RelayedGuardTest {
    private final List<String> lines = new ArrayList<>();
    private Duration now = Duration.ofSeconds(100);
    private final RelayedGuard guard = new RelayedGuard(lines::add, () -> now);

    @BeforeEach
    void begin() {
        guard.extend(until(160));
    }

    @Test
    void relayedGuardSendsDeadlinesAndRepeatsAStop() {
        guard.extend(until(180));
        guard.stop();
        guard.extend(until(200));
        assertEquals(List.of("until 15500 15980", "until 17500 17980", "until 0 17980", "until 0 19980"), lines);
    }

    @Test
    void onlyAValidFinalLineFromTheGuardEndsTheRun() {
        guard.onLine("started 7");
        guard.onLine("empty");
        guard.onLine("empty 99999999999");
        guard.onLine("until 1 x");
        assertFalse(guard.ended().isComplete());
        guard.onLine("empty 143 ended");
        assertEquals(new GuardedProcess.Ending(143, false), guard.ended().result());
    }

    @Test
    void namesOfKilledProgramsAreLimitedAndStayPlainText() {
        guard.onLine("killed curl \u001b[2J<b> 0123456789abcdefgh d e f g h i");
        guard.onLine("empty 0 children");

        assertThat(guard.ended().result().killedPrograms())
                .containsExactly("curl", "__2J_b_", "0123456789abcde", "d", "e", "f", "g", "h");
    }

    @Test
    void runFailsIfRenewalsGoUnacknowledgedPastTheKillDeadline() {
        guard.onLine("until 15500 15980");
        now = Duration.ofSeconds(150);
        guard.extend(until(210));
        assertFalse(guard.ended().isComplete());
        now = Duration.ofSeconds(170);
        guard.extend(until(230));
        assertTrue(guard.ended().failed());
    }

    private static GuardTerm until(int seconds) {
        return new GuardTerm(Duration.ofSeconds(seconds - 5), Duration.ofSeconds(seconds));
    }
}
