package io.github.indexercoordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how plans are printed, parsed and shrunk. */
@Tag("gate")
final class PlanTest {
    @ParameterizedTest
    @ValueSource(strings = {"redis+mysql,exec,resume,jump", "redis+mysql,flap", "due", "due,redis+mysql"})
    void printedPlanParsesToTheSamePlan(String fleet) {
        for (int seed = 1; seed <= 30; seed++) {
            Plan plan = Plan.random(fleet, seed);

            assertThat(Plan.parse(plan.lines())).isEqualTo(plan);
        }
    }

    @Test
    void unknownStepIsNamed() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Plan.parse(List.of("fleet redis, seed 1, timing 0", "1s: n0 explodes")))
                .withMessageContaining("1s: n0 explodes");
    }

    @Test
    void shrinkingKeepsOnlyTheNecessarySteps() {
        Plan cause = Plan.parse(List.of(
                "fleet mysql,queue, seed 1, timing 0",
                "0s: from now on, commands on n0 take 30s",
                "10s: trigger a with id t1 on n0",
                "20s: the clock of mysql jumps by 20s",
                "20s: trigger b with id t2 on n1"));
        List<Step> steps = new ArrayList<>(cause.steps());
        steps.add(LockAction.FREEZE.at(World.SECOND, "n2", World.SECOND));
        steps.add(LockAction.PAUSE.at(50 * World.SECOND, "n2", "b"));

        Plan shrunk = Shrinker.shrink(cause.with(steps, 0), Exemption.LOCK_LOST_IN_CLOCK_JUMP.label());

        assertThat(shrunk.steps()).isEqualTo(cause.steps());
    }

    @Test
    void summaryShowsFailedOperatorCommands() {
        Plan plan = Plan.parse(
                List.of("fleet redis, seed 1, timing 0", "1s: redis1 is down for 5s", "2s: n0 pauses a for 3s"));

        assertThat(Simulate.summary(plan, "FAULT")).last().asString().contains("pause a: no lock store responds");
    }
}
