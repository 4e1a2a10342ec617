package io.github.indexercoordinator.node;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeVertxTest {
    @Test
    void changedDnsAddressIsFoundBeforeTheOldRecordExpires() throws Exception {
        try (NameServer names = new NameServer()) {
            Vertx vertx = names.vertx(new DnsSearch(List.of(), 1));
            names.address = 1;
            assertEquals("127.0.0.1", resolved(vertx));
            names.address = 2;
            assertEquals("127.0.0.2", resolved(vertx));
            answer(vertx.close());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "search a b c d svc|options ndots:5, redis.shop, redis.shop.a redis.shop.b redis.shop.c redis.shop.d redis.shop.svc redis.shop",
        "search svc|options ndots:5, redis.shop., redis.shop",
        "search svc, redis.shop, redis.shop redis.shop.svc",
        "search svc|options ndots:0, redis, redis redis.svc",
        "# options ndots:1|search svc.|options edns0|options ndots:10, redis.shop, redis.shop.svc redis.shop",
        "search old|domain svc ; a comment, redis, redis.svc redis",
        "domain old|search . svc, redis, redis redis.svc",
        "'', redis, redis.lan redis"
    })
    void searchDomainsAreTriedInTheSameOrderAsByTheCLibrary(String lines, String host, String expected)
            throws Exception {
        try (NameServer names = new NameServer()) {
            Vertx vertx = names.vertx(DnsSearch.parse(lines.replace('|', '\n'), Map.of(), "web1.lan"));
            answer(((VertxInternal) vertx)
                    .nameResolver()
                    .resolve(host)
                    .transform(unknown -> Future.succeededFuture(host)));
            answer(vertx.close());

            assertThat(String.join(" ", names.queried)).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "office.test, redis.shop.svc.cluster.test, redis.shop.svc.cluster.test",
        "cluster.test office.test, redis-0.redis.shop.svc, redis-0.redis.shop.svc.cluster.test"
    })
    void deadSearchDomainIsNotQueried(String domains, String host, String expected) throws Exception {
        try (NameServer names = new NameServer()) {
            names.address = 1;
            Vertx vertx = names.vertx(new DnsSearch(List.of(domains.split(" ")), 5));
            answer(((VertxInternal) vertx).nameResolver().resolve(host));
            answer(vertx.close());

            assertThat(names.queried).containsExactly(expected);
        }
    }

    @Test
    void environmentOverridesResolvConf() {
        Map<String, String> environment = Map.of("LOCALDOMAIN", "a b", "RES_OPTIONS", "rotate ndots:99");

        assertThat(DnsSearch.parse("search svc\noptions ndots:2", environment, "web1"))
                .isEqualTo(new DnsSearch(List.of("a", "b"), 15));
    }

    private static String resolved(Vertx vertx) {
        return answer(((VertxInternal) vertx).nameResolver().resolve("redis.example."))
                .getHostAddress();
    }
}
