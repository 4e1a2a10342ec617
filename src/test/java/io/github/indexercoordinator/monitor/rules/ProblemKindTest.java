package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.Silence;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ProblemKindTest {
    /** The labels are public names, so this also catches a renamed constant. */
    @Test
    void manualListsExactlyTheProblemKinds() throws Exception {
        List<String> documented = Files.readAllLines(Path.of("docs/reference/problems-and-metrics.md")).stream()
                .dropWhile(line -> !line.startsWith("| Kind "))
                .takeWhile(line -> line.startsWith("|"))
                .map(row -> row.substring(0, row.indexOf('|', 1)))
                .flatMap(cell -> Pattern.compile("`([a-z-]+)`").matcher(cell).results())
                .map(match -> match.group(1))
                .toList();

        assertThat(Stream.of(ProblemKind.values())
                        .filter(kind -> kind != ProblemKind.TEST)
                        .map(ProblemKind::label))
                .containsExactlyInAnyOrderElementsOf(documented);
    }

    @Test
    void unknownProblemKindOfANewerNodeIsListedAndCanBeSilenced() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        JsonObject problem = JsonObject.of("kind", "disk-full", "subject", "web2", "summary", "The disk is full");
        JsonObject report = JsonObject.of("problems", JsonArray.of(problem), "unknownKinds", JsonArray.of("disk-slow"));
        fleet.node("web2", Duration.ZERO, fleet.configuration, report);
        assertThat(fleet.problems()).isEqualTo("disk-full web2");
        assertThat(fleet.report().isUnknownKind("disk-slow")).isTrue();

        fleet.silences.put("web2", new Silence(SnapshotBuilder.NOW.plusSeconds(60), "ops", ""));
        assertThat(fleet.report().problems())
                .singleElement()
                .returns(true, Problem::isSilenced)
                .returns("disk-full", silenced -> silenced.toJson().getString("kind"));
    }
}
