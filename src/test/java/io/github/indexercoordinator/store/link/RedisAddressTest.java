package io.github.indexercoordinator.store.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.TlsSettings;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedisAddressTest {
    private static RedisAddress of(String uri) {
        return new RedisAddress(uri, "user", () -> "s3cret", TlsSettings.STANDARD, Duration.ofSeconds(1), "role");
    }

    @Test
    void redisAddressIsPrintedWithoutItsPassword() {
        RedisAddress options = of("redis://:s3cret@db.example/2");
        assertFalse(options.toString().contains("s3cret"), options::toString);
        assertEquals("db.example:6379", options.hostAndPort());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://:s3cret@host",
                "host:6379",
                "redis:s3cret",
                "redis://:s3cret@ho st",
                "redis://:s3cret%@host"
            })
    void invalidRedisAddressIsRejectedWithoutQuotingItsPassword(String uri) {
        String message =
                assertThrows(IllegalArgumentException.class, () -> of(uri)).toString();
        assertTrue(message.contains("address"), message);
        assertFalse(message.contains("s3cret"), message);
    }

    @Test
    void clientNameIsAddedToTheRedisEndpoint() {
        assertEquals(
                "redis://h/1?protocol=2&client=role",
                RedisClient.options(of("redis://h/1?protocol=2"), Duration.ofSeconds(5))
                        .getEndpoint());
        assertEquals(
                "redis://h?client=role",
                RedisClient.options(of("redis://h"), Duration.ofSeconds(5)).getEndpoint());
    }
}
