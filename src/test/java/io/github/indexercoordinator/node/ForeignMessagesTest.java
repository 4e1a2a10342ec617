package io.github.indexercoordinator.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.store.redis.DatabaseTag;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ForeignMessagesTest {
    private static final Buffer FOREIGN = Buffer.buffer("{\"redisDatabase\":6}");

    private final ForeignMessages messages = new ForeignMessages(new DatabaseTag(5));

    @Test
    void databaseMismatchProblemExpiresAnHourAfterTheLastMessage() {
        assertThat(messages.accept(Buffer.buffer("price"))).isTrue();
        assertThat(problems("09:00:00")).isEmpty();

        assertThat(messages.accept(FOREIGN)).isFalse();
        List<Problem> opened = problems("10:00:10");
        assertThat(messages.accept(FOREIGN)).isFalse();
        assertThat(problems("10:00:50")).hasSize(1).isEqualTo(opened);

        assertThat(messages.accept(FOREIGN)).isFalse();
        assertThat(problems("10:30:10").get(0).since()).contains(at("10:00:10"));
        assertThat(problems("11:30:10").get(0).notes().expiresAt()).contains(at("11:31:00"));
        assertThat(problems("11:31:00")).isEmpty();
    }

    private List<Problem> problems(String time) {
        return messages.problems(at(time));
    }

    private static Instant at(String time) {
        return Instant.parse("2026-11-30T" + time + "Z");
    }
}
