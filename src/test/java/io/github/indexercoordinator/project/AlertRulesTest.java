package io.github.indexercoordinator.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the shipped Prometheus alert rules and Grafana dashboard. */
class AlertRulesTest {
    @Test
    @Tag("gate")
    void alertRulesPassTheirPromtoolTests() throws Exception {
        assumeTrue(installed("promtool"), "promtool is not installed: the alert rules are not checked by it");
        Process check = new ProcessBuilder("promtool", "test", "rules", "src/test/resources/prometheus-rules-test.yml")
                .redirectErrorStream(true)
                .start();
        String output = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, check.waitFor(), output);
    }

    @Test
    void dashboardPanelsHaveUniqueIdsAndQueries() throws IOException {
        Set<Integer> ids = new HashSet<>();
        for (JsonObject panel : panels()) {
            assertTrue(ids.add(panel.getInteger("id")), panel::encode);
            assertTrue(!panel.getJsonArray("targets").isEmpty(), panel::encode);
        }
    }

    @Test
    void dashboardShowsProblemsAndBacklogOnceForTheFleet() throws IOException {
        assertThat(panels())
                .map(panel -> panel.getJsonArray("targets").getJsonObject(0).getString("expr"))
                .anyMatch(query -> query.contains("max by (kind) (indexer_problems"))
                .anyMatch(query -> query.contains("max by (indexer) (indexer_backlog"));
    }

    @Test
    void dashboardPanelsDoNotOverlap() throws IOException {
        Set<List<Integer>> cells = new HashSet<>();
        for (JsonObject panel : panels()) {
            JsonObject area = panel.getJsonObject("gridPos");
            for (int x = 0; x < area.getInteger("w"); x++) {
                for (int y = 0; y < area.getInteger("h"); y++) {
                    assertThat(cells.add(List.of(area.getInteger("x") + x, area.getInteger("y") + y)))
                            .as("%s has its area to itself", panel.getString("title"))
                            .isTrue();
                }
            }
        }
    }

    private static List<JsonObject> panels() throws IOException {
        return new JsonObject(Files.readString(Path.of("conf/grafana-dashboard.json")))
                .getJsonArray("panels").stream().map(JsonObject.class::cast).toList();
    }

    private static boolean installed(String program) {
        return Stream.of(System.getenv("PATH").split(":"))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }
}
