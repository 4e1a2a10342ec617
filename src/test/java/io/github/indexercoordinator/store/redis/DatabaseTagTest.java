package io.github.indexercoordinator.store.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DatabaseTagTest {
    private final DatabaseTag tag = new DatabaseTag(5);

    @Test
    void databaseTagIsTheFirstJsonField() {
        assertThat(tag.addTo("{\"late\":true}")).isEqualTo("{\"redisDatabase\":5,\"late\":true}");
        assertThat(tag.addTo("{}")).isEqualTo("{\"redisDatabase\":5}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"redisDatabase\":56,\"indexer\":\"price\"}",
                " {\"indexer\": \"price\", \"redisDatabase\": 56}",
                "{\"redisDatabase\":\"56\"}"
            })
    void messageWithADifferentDatabaseNumberIsForeign(String message) {
        assertThat(tag.foreignIn(Buffer.buffer(message))).contains(56);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "price",
                "redisDatabase",
                "{\"indexer\":\"price\"}",
                "{\"indexer\":\"price\",\"redisDatabase\":5}",
                "{\"id\":\"redisDatabase\",\"more\":{\"redisDatabase\":6}}",
                "{\"redisDatabase\":null}",
                "{\"redisDatabase\":99999999999}",
                "{\"redisDatabase\":6"
            })
    void messageWithTheSameOrNoValidDatabaseNumberIsAccepted(String message) {
        assertThat(tag.foreignIn(Buffer.buffer(message))).isEmpty();
    }
}
