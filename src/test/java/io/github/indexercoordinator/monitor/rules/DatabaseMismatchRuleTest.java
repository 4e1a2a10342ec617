package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class DatabaseMismatchRuleTest {
    @Test
    void onlyTheNodeWithADifferentDatabaseIsReported() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        fleet.databases.putAll(Map.of("web1", "production", "web2", "production", "web3", "staging"));
        fleet.databases
                .keySet()
                .forEach(node -> fleet.node(node, Duration.ZERO, fleet.configuration, new JsonObject()));

        assertThat(fleet.problems()).isEqualTo("database-mismatch web3");
        assertThat(fleet.report().problems()).noneMatch(Problem::quiet);
    }

    @Test
    void mismatchAfterADatabaseMoveGetsTheRemedyForTheMove() throws Exception {
        assertThat(problemsAfterMoveOnWeb3(Map.of("web1", "old", "web2", "new", "web3", "old")))
                .extracting(Problem::remedy)
                .containsExactly("Stop all", "Stop all");
    }

    @Test
    void nodeThatReportsADatabaseMoveGetsNoMismatchProblem() throws Exception {
        assertThat(problemsAfterMoveOnWeb3(Map.of("web1", "new", "web2", "new", "web3", "old")))
                .extracting(Problem::summary)
                .containsExactly("env.php has changed");
    }

    private static List<Problem> problemsAfterMoveOnWeb3(Map<String, String> databases) throws Exception {
        Problem move = Problem.critical(ProblemKind.RESTART_REQUIRED, "web3", "env.php has changed", "Stop all");
        SnapshotBuilder fleet = new SnapshotBuilder("");
        fleet.databases.putAll(databases);
        fleet.node("web1", Duration.ZERO, fleet.configuration, new JsonObject());
        fleet.node("web2", Duration.ZERO, fleet.configuration, new JsonObject());
        fleet.node("web3", Duration.ZERO, fleet.configuration, JsonObject.of("problems", JsonArray.of(move.toJson())));
        return fleet.report().problems();
    }
}
