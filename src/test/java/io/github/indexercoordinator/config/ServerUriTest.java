package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.config.yaml.Place;
import io.github.indexercoordinator.config.yaml.RawValue;
import io.github.indexercoordinator.store.link.RedisAddress;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeded property tests of the address parser. */
class ServerUriTest {
    private static final List<String> HOSTS = List.of("shop_redis_1", "db-1.example.com", "127.0.0.1", "[::1]");

    private final Random random = new Random(1);

    @Test
    void anyUserAndPasswordSurviveUriEncoding() {
        for (int i = 0; i < 2000; i++) {
            ServerUri uri = new ServerUri(
                    "redis",
                    text("u@:/+"),
                    new Secret(text("aZ9+/=@:#?% ü")),
                    HOSTS.get(i % HOSTS.size()),
                    random.nextInt(1, 65_536),
                    "/3");
            assertThat(ServerUri.parse(uri.encoded())).isEqualTo(uri);
        }
    }

    @Test
    void unescapedPasswordIsReadAsTypedOrRejectedWithoutBeingShown() {
        for (int i = 0; i < 2000; i++) {
            String password = text("aZ9+/=@:#?&$ ") + "hunter2";
            String host = HOSTS.get(i % HOSTS.size());
            try {
                assertThat(ServerUri.parse(read("redis://u:" + password + "@" + host + "/0")))
                        .isEqualTo(new ServerUri("redis", "u", new Secret(password), host, -1, "/0"));
            } catch (InvalidValueException ambiguous) {
                assertThat(password).containsPattern("@.*/");
                assertThat(ambiguous.getMessage())
                        .as(password)
                        .contains("password")
                        .doesNotContain("hunter2");
            }
        }
    }

    @Test
    void mistypedAddressIsRejectedOrUsableByTheClient() {
        for (int i = 0; i < 5000; i++) {
            StringBuilder text = new StringBuilder("redis://u:hunter2@" + HOSTS.get(i % HOSTS.size()) + ":6379/0");
            text.insert(random.nextInt(text.length()), text("a1:/@%[]._- ?"));
            try {
                assertThat(RedisAddress.of(read(text.toString()), Duration.ofSeconds(1), "test")
                                .hostAndPort())
                        .doesNotContain("hunter2");
            } catch (InvalidValueException rejected) {
                assertThat(rejected.getMessage()).doesNotContain("hunter2");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/0?ssl[verify_peer]=0", "?password=hunter2", "/?db=1&auth=hunter2", "/0?hunter2"})
    void redisOptionsAreRefusedWithoutQuotingThem(String ending) {
        assertThatThrownBy(() -> read("rediss://u:hunter2@cache:6379" + ending))
                .hasMessageContainingAll("options after ?", "redis.tls")
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cache:6379/0?password=a@hunter2",
                "cache?db=1&auth=a@b@hunter2",
                "[::1]:6379/?auth[pass]=a@hunter2",
                "u@cache:6379?password=a@hunter2"
            })
    void endOfAPasswordOptionIsNotTakenForTheHost(String address) {
        assertThatThrownBy(() -> read("redis://" + address))
                .hasMessageContainingAll("options after ?", "redis.password")
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "u:12/3?x=y@cache",
                "u:a?password=b@cache",
                ":1?password=b@cache",
                "u:1/0?password=b@cache:6379",
                "u:1/0?password=b@cache/0"
            })
    void passwordThatResemblesOptionsIsAccepted(String address) throws Exception {
        assertThat(ServerUri.parse(read("redis://" + address)).host()).isEqualTo("cache");
    }

    private static String read(String text) throws InvalidValueException {
        return StoreUri.redis()
                .read(new RawValue.Items(Place.variable("TEST"), List.of(text)))
                .get(0);
    }

    private String text(String alphabet) {
        return random.ints(random.nextInt(8), 0, alphabet.length())
                .mapToObj(at -> alphabet.substring(at, at + 1))
                .collect(Collectors.joining());
    }
}
