package io.github.indexercoordinator.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.util.Iterator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CurrentStatusTest {
    @Test
    void readSkipsPreviousReportAndEvaluationInProgress() throws Exception {
        Iterator<String> responses = Stream.of("previous", "previous", "in progress", "in progress", "current")
                .map(at -> JsonObject.of("at", at).encode())
                .iterator();

        assertThat(CurrentStatus.read(responses::next).getString("at")).isEqualTo("current");
    }
}
