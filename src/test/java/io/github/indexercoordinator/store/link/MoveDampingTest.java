package io.github.indexercoordinator.store.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MoveDampingTest {
    private static final int CHECKS_PER_HOUR = 720;

    private final MoveDamping damping = new MoveDamping();

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "6, 1", "12, 2", "60, 3"})
    void flappingNameIsFollowedOnlyAFewTimesInADay(int checksBetweenChanges, int expectedMoves) {
        int server = 0;
        int moves = 0;
        for (int check = 0; check < 24 * CHECKS_PER_HOUR; check++) {
            int named = check / checksBetweenChanges % 2;
            if (named == server) {
                damping.stayed();
            } else if (damping.moved()) {
                server = named;
                moves++;
            }
        }

        assertThat(moves).isEqualTo(expectedMoves);
    }

    @Test
    void lastingMoveIsAlwaysFollowedAndPromptlyAgainAfterAStableHour() {
        for (int expected : new int[] {3, 12, 48, 192, 192}) {
            assertThat(checksUntilFollowed()).isEqualTo(expected);
        }
        for (int check = 0; check < CHECKS_PER_HOUR; check++) {
            damping.stayed();
        }

        assertThat(checksUntilFollowed()).isEqualTo(3);
    }

    private int checksUntilFollowed() {
        int checks = 1;
        while (!damping.moved()) {
            checks++;
        }
        return checks;
    }
}
