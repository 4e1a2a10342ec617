package io.github.indexercoordinator.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the error message for each kind of configuration mistake. */
class ConfigurationFaultsTest {
    @TempDir
    Path folder;

    @ParameterizedTest(name = "{0}")
    @MethodSource({"keys", "syntax", "durations", "values", "lists", "leases", "contradictions", "indexers", "mysql"})
    void eachConfigurationMistakeIsReportedOnOneLine(String yaml, String fault) {
        assertEquals(List.of("c.yaml:" + fault), new LoadedConfiguration(folder).faultsOf(yaml));
    }

    static Stream<Arguments> keys() {
        return Stream.of(
                arguments("lock: { ttll: 60s }", "1: lock.ttll: unknown key; did you mean lock.ttl?"),
                arguments("lock:\n  key_prefix: a", "2: lock.key_prefix: unknown key; did you mean lock.keyPrefix?"),
                arguments(
                        "heartbeat: 10s",
                        "1: heartbeat: unknown key; did you mean lock.heartbeat? Keys valid here: node, "
                                + "namespace, maxRuns, minNodes, include, redis, mysql, lock, triggers, events, history, output, magento, "
                                + "stop, http, door, log, notify, defaults, indexers"),
                arguments("indexer: {}", "1: indexer: unknown key; did you mean indexers?"),
                arguments("stop: { patience: 1s }", "1: stop.patience: unknown key; valid here: wait"),
                arguments(
                        "redis: { waitReplicas: 1 }",
                        "1: redis.waitReplicas: unknown key; valid here: topology, uris, sentinelMaster, "
                                + "username, password, passwordFile, tls, sentinel, commandTimeout, required, "
                                + "waitAfterStart"),
                arguments(
                        "indexers: { a: { time-out: 1s } }",
                        "1: indexers.a.time-out: unknown key; did you mean indexers.a.timeout?"),
                arguments(
                        "\"a\\nb\": 1",
                        "1: a\\u000ab: unknown key; valid here: node, namespace, maxRuns, minNodes, include, redis, mysql, "
                                + "lock, triggers, events, history, output, magento, stop, http, door, log, notify, "
                                + "defaults, indexers"),
                arguments("node: a\nnode: b", "2: node: is given twice, first on line 1"),
                arguments("? [a]\n: b", "1: a key must be a plain word"),
                arguments("redis: 5", "1: redis: must contain keys, such as \"topology: …\""),
                arguments("- node", "1: must contain keys, such as \"node: …\""),
                arguments("node:", "1: node: has no value; write one (\"\" for an empty string) or remove the key"));
    }

    static Stream<Arguments> syntax() {
        String quoted = "2: invalid YAML: a value that starts with one of * @ & ! % ` > | [ { needs quotes, "
                + "as in \"*/5 * * * *\"";
        return Stream.of(
                arguments("lock:\n\tttl: 60s", "2: invalid YAML: indent with spaces, not tabs"),
                arguments(
                        "node: a\n---\nnode: b",
                        "3: the file must contain one YAML document; remove the --- above this line"),
                arguments(
                        "redis:\n  password: *b",
                        "2: invalid YAML: this alias has no anchor above it; a value that starts with * needs quotes"),
                arguments("redis:\n  password: !!b c", quoted),
                arguments("redis:\n  password: !b!c d", quoted),
                arguments(
                        "node: !secret x",
                        "1: node: tags such as !name are not supported; a value that starts with ! needs " + "quotes"));
    }

    static Stream<Arguments> durations() {
        return Stream.of(
                arguments("lock: { ttl: 60 }", "1: lock.ttl: 60 has no unit: write 60s for seconds (ms, s, m, h, d)"),
                arguments(
                        "lock: { ttl: 1 month }",
                        "1: lock.ttl: must be a number with a unit (ms, s, m, h, d) such as 30s," + " not \"1 month\""),
                arguments("lock: { ttl: 500ms }", "1: lock.ttl: must be at least 1s, not 500ms"),
                arguments(
                        "lock: { ttl: 1M }",
                        "1: lock.ttl: 1M could mean minutes or months; write m for minutes or d for days"),
                arguments("lock: { ttl: [60s] }", "1: lock.ttl: must be one value, not a list"),
                arguments("history: { keep: 99999999d }", "1: history.keep: must be at most 3650d"));
    }

    static Stream<Arguments> values() {
        return Stream.of(
                arguments(
                        "redis: { tls: { verifyHost: maybe } }",
                        "1: redis.tls.verifyHost: must be true or false, not \"maybe\""),
                arguments(
                        "http: { port: 010 }",
                        "1: http.port: must be a whole number in plain decimal digits, not \"010\""),
                arguments("http: { port: 70000 }", "1: http.port: must be from 0 to 65535, not 70000"),
                arguments(
                        "http: { token: a b }",
                        "1: http.token: must be 0 to 256 printable ASCII characters without spaces, not " + "***"),
                arguments("events: { outputTail: 2049 }", "1: events.outputTail: must be from 0 to 2048, not 2049"),
                arguments("log: { format: xml }", "1: log.format: must be one of logfmt, json, not \"xml\""),
                arguments(
                        "redis: { topology: ring }",
                        "1: redis.topology: must be one of standalone, sentinel, cluster, redlock, none, not \"ring\""),
                arguments(
                        "redis: { topology: cluster, uris: [\"redis://a:1/2\"] }",
                        "1: redis.uris: Redis Cluster supports only database 0"),
                arguments(
                        "redis: { topology: redlock, uris: [\"redis://a\", \"redis://b\"] }",
                        "1: redis.uris: topology redlock takes 3, 5 or 7 independent servers, not 2: an "
                                + "even number adds no fault tolerance"),
                arguments(
                        "redis: { topology: redlock, uris: [\"redis://a\", \"redis://b\", \"redis://a/1\"] }",
                        "1: redis.uris: lists a server twice; topology redlock needs independent servers"),
                arguments(
                        "redis: { topology: redlock, uris: [\"redis://a\", \"redis://b\", \"redis://c\"] }\n"
                                + "mysql: { uri: \"mysql://u@a/shop\", required: true }",
                        "2: mysql.required: has no effect with topology redlock, which keeps no locks in "
                                + "MySQL; remove it"),
                arguments("node: a/b", "1: node: must be at most 63 letters, digits, '.', '_' or '-', not \"a/b\""),
                arguments(
                        "node: ${NOBODY}",
                        "1: node: environment variable NOBODY is not set; set it, or write "
                                + "${NOBODY:-default}, or $${ for a literal ${"),
                arguments(
                        "node: ${NOBODY",
                        "1: node: \"${\" must start ${NAME} or ${NAME:-default}; write $${ for a literal ${"));
    }

    static Stream<Arguments> lists() {
        String address = "1: redis.uris: entry 1 must be like redis://host:6379/0, or rediss:// for TLS";
        return Stream.of(
                arguments("redis: { uris: [] }", "1: redis.uris: must be one address or a list of at least one"),
                arguments("redis: { uris: [http://u:secret@a] }", address),
                arguments("redis: { uris: ['redis:secret@a'] }", address),
                arguments("redis: { uris: [redis.local] }", address),
                arguments(
                        "redis: { uris: ['redis://:se%cret@a'] }",
                        "1: redis.uris: entry 1 is invalid: " + ServerUri.ESCAPE_HINT),
                arguments(
                        "redis: { uris: ['redis://:secret@my redis'] }",
                        "1: redis.uris: entry 1 is invalid: expected a host name, an IPv4 address or"
                                + " [an IPv6 address], and an optional numeric port"),
                arguments(
                        "redis: { uris: ['redis://a:0'] }",
                        "1: redis.uris: entry 1 is invalid: the port must be from 1 to 65535"),
                arguments(
                        "redis: { uris: ['redis://a/x'] }",
                        "1: redis.uris: entry 1 must end with the number of a database, such as /0"),
                arguments(
                        "defaults: { command: ' ' }",
                        "1: defaults.command: is empty; write a shell line, or [] for a job that only exec runs"),
                arguments(
                        "defaults: { command: [[a]] }",
                        "1: defaults.command: has a nested list or map on line 1; put quotes around text "
                                + "that contains brackets, braces or \": \""));
    }

    static Stream<Arguments> leases() {
        return Stream.of(
                arguments(
                        "lock:\n  heartbeat: 30s",
                        "2: lock.heartbeat: 30s is more than a third of the ttl 60s; write at most 20s, or a ttl of"
                                + " at least 90s"),
                arguments(
                        "lock:\n  ttl: 6s",
                        "2: lock.ttl: heartbeat 2s + redis.commandTimeout 1s + killGrace 5s = 8s must be "
                                + "less than the ttl 6s, so that a job can be killed before its lease expires"),
                arguments(
                        "indexers:\n  a:\n    killGrace: 49s",
                        "3: indexers.a.killGrace: heartbeat 10s + redis.commandTimeout 1s + killGrace 49s"
                                + " = 60s must be less than the ttl 60s, so that a job can be killed before its "
                                + "lease expires"));
    }

    static Stream<Arguments> contradictions() {
        return Stream.of(
                arguments(
                        "redis: { uris: [redis://a, redis://b] }",
                        "1: redis.uris: topology standalone takes one address, not 2"),
                arguments(
                        "redis: { topology: sentinel, uris: [\"redis://a:26379\"] }",
                        " redis.sentinelMaster: is required with topology sentinel: the name in \"sentinel"
                                + " monitor NAME …\""),
                arguments("redis: { sentinelMaster: shop }", "1: redis.sentinelMaster: requires topology sentinel"),
                arguments(
                        "redis: { topology: sentinel, sentinelMaster: shop, uris: [\"redis://a\"] }",
                        "1: redis.uris: must name the sentinels' ports, usually 26379"),
                arguments(
                        "redis: { topology: sentinel, sentinelMaster: shop, uris: [\"redis://a:1/1\", \"redis://b:1/2\"] }",
                        "1: redis.uris: must all have the same scheme and database number, which also "
                                + "apply to the primary"),
                arguments(
                        "redis: { password: a, passwordFile: b }",
                        "1: redis.passwordFile: redis.password is also set; remove one of them"),
                arguments(
                        "redis: { uris: [rediss://a], tls: { key: c.yaml } }",
                        "1: redis.tls.key: set both certificate and key, or neither"),
                arguments(
                        "redis:\n  uris: [redis://a]\n  tls: { ca: c.yaml }",
                        "2: redis.uris: redis.tls has no effect on redis://; write rediss://"),
                arguments(
                        "http: { tokenFile: gone }",
                        "1: http.tokenFile: the file does not exist; write its path, not its contents"),
                arguments("http: { tokenFile: / }", "1: http.tokenFile: / is a directory, not a file"));
    }

    static Stream<Arguments> indexers() {
        return Stream.of(
                arguments(
                        "indexers: { a/b: {} }",
                        "1: indexers.a/b: a job name must be 1 to 64 letters, digits, '.', '_' or '-'"),
                arguments("indexers: [a]", "1: indexers: must contain keys, such as \"catalog_product_price: …\""),
                arguments(
                        "indexers: { a: { env: { INDEXER_ID: b } } }",
                        "1: indexers.a.env: INDEXER_ID is reserved: the node sets INDEXER_* and removes "
                                + "COORDINATOR_*"),
                arguments(
                        "indexers: { a: { env: { PATH: \"/opt/php/bin:$PATH\" } } }",
                        "1: indexers.a.env: $PATH is not expanded in PATH; write ${PATH}"),
                arguments("indexers: { a: { env: { A: b, A: c } } }", "1: indexers.a.env: \"A\" is given twice"));
    }

    @Test
    void allMistakesAreReportedTogetherInFileOrder() {
        String yaml = """
                indexers:
                  a: { ttl: 5 }
                lock:
                  ttl: 60s
                  heartbeat: 30s
                log: { levle: info }
                """;
        assertEquals(
                List.of(
                        "c.yaml:2: indexers.a.ttl: 5 has no unit: write 5s for seconds (ms, s, m, h, d)",
                        "c.yaml:5: lock.heartbeat: 30s is more than a third of the ttl 60s; write at most 20s, or a"
                                + " ttl of at least 90s",
                        "c.yaml:6: log.levle: unknown key; did you mean log.level?"),
                new LoadedConfiguration(folder).faultsOf(yaml));
    }

    static Stream<Arguments> mysql() {
        String address = "1: mysql.uri: must be like mysql://user@host:3306/magento, or mysqls:// for TLS";
        return Stream.of(
                arguments("mysql: { uri: \"redis://u@h/d\" }", address),
                arguments("mysql: { uri: \"mysql://h/d\" }", address + "; the user is missing"),
                arguments(
                        "mysql: { uri: \"mysql://u:a@b/c@h/d\" }",
                        "1: mysql.uri: must end with the name of the database, such as /magento; "
                                + ServerUri.ESCAPE_HINT),
                arguments(
                        "mysql: { uri: \"mysql://u@h\" }",
                        "1: mysql.uri: must end with the name of the database, such as /magento"),
                arguments(
                        "mysql: { required: true }",
                        "1: mysql.required: has no effect without mysql.uri; set it or remove this key"),
                arguments(
                        "mysql: { uri: \"mysql://u:p@h/d\", password: q }",
                        "1: mysql.uri: contains a password, but mysql.password or passwordFile is also "
                                + "set; remove one of them"),
                arguments(
                        "mysql: { uri: \"mysql://u@h/d\", tls: { ca: c.yaml } }",
                        "1: mysql.uri: mysql.tls has no effect on mysql://; write mysqls://"),
                arguments(
                        "mysql: { uri: \"mysql://u@h/d\", lockName: reindex }",
                        "1: mysql.lockName: must contain {key}, or all jobs would share one lock"),
                arguments(
                        "mysql: { uri: \"mysql://u@h/d\" }\nlock: { keyPrefix: indexer_lock_ }",
                        "2: lock.keyPrefix: produces GET_LOCK names that Magento also uses, so a job "
                                + "would wait for its own lock; use a prefix other than indexer_lock_, INDEXER, "
                                + "MVIEW or CRON_"),
                arguments(
                        "mysql: { uri: \"mysql://u@h/d\", table: my-locks }",
                        "1: mysql.table: must be 1 to 58 letters, digits or '_', not \"my-locks\""),
                arguments(
                        "mysql: { uri: \"mysql://u@h/d\" }\nlock: { ttl: 17s, heartbeat: 5s, killGrace: 10s }",
                        "2: lock.ttl: heartbeat 5s + mysql.commandTimeout 2s + killGrace 10s = 17s must "
                                + "be less than the ttl 17s, so that a job can be killed before its lease expires"));
    }
}
