package io.github.indexercoordinator.compatibility;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProbe;
import io.vertx.core.json.JsonArray;
import io.vertx.redis.client.Response;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Dumps and restores the stores and a node's run files. Timestamps are relative to the moment of the dump. */
final class StoredData {
    private static final Pattern TIMESTAMP = Pattern.compile("\\b1\\d{12}(\\d{3})?\\b");
    private static final Pattern RELATIVE = Pattern.compile("<now([+-]\\d+)(ms|us|iso)>");
    private static final Pattern ISO_TIME = Pattern.compile("2\\d{3}-\\d\\d-\\d\\dT[\\d:.]{8,}Z");

    /**
     * The placeholder for the database name. Rows contain the name of their database, and a node treats rows from a
     * different database as a restored backup.
     */
    private static final String DATABASE = "<database>";

    private StoredData() {}

    static void record(Release release, String prefix, TestStores stores, Setup setup) throws Exception {
        long now = System.currentTimeMillis();
        String schema =
                Files.readString(release.tree().resolve("conf/schema.sql")).replaceAll("(?m)^--.*\n| COMMENT '.*'", "");
        if (setup.hasRedis()) {
            Files.writeString(release.fixture(prefix + "redis.jsonl"), relative(dump(stores.redis()), now));
        }
        Files.writeString(release.fixture(prefix + sqlFixture(setup)), schema + relative(dump(stores.mysql()), now));
    }

    static void restore(Release release, TestStores stores, Setup setup) throws Exception {
        restore(release, "", Duration.ZERO, stores, setup);
    }

    /** Restores the fixtures whose names start with {@code prefix}, as if they were recorded {@code age} ago. */
    static void restore(Release release, String prefix, Duration age, TestStores stores, Setup setup) throws Exception {
        long now = System.currentTimeMillis() - age.toMillis();
        if (setup.hasRedis()) {
            for (String line :
                    absolute(release.read(prefix + "redis.jsonl"), now).lines().toList()) {
                JsonArray command = new JsonArray(line);
                if (command.getString(0).equals("PEXPIRE")) {
                    command.set(2, Long.parseLong(command.getString(2)) - age.toMillis());
                }
                stores.redis()
                        .command(command.getString(0), command.stream().skip(1).toArray());
            }
        }
        if (setup.hasMysql()) {
            String sql = absolute(release.read(prefix + sqlFixture(setup)), now).strip();
            stores.mysql().query(sql.replace(DATABASE, stores.mysql().query("SELECT DATABASE()")));
        }
    }

    /** Records each of a stopped node's run files as a line with its name and its content. */
    static void recordRuns(Release release, JarNode node, Setup setup) throws Exception {
        long now = System.currentTimeMillis();
        Path root = node.runDirectory();
        List<String> lines = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String name = root.relativize(file).toString();
                lines.add(JsonArray.of(relative(name, now), relative(Files.readString(file), now))
                        .encode());
            }
        }
        Files.write(release.fixture(runsFixture(setup)), lines);
    }

    /** Restores a node's run files, as if they were recorded {@code age} ago. */
    static void restoreRuns(Release release, Duration age, JarNode node, Setup setup) throws Exception {
        long now = System.currentTimeMillis() - age.toMillis();
        Path root = node.runDirectory();
        for (String line :
                absolute(release.read(runsFixture(setup)), now).lines().toList()) {
            JsonArray entry = new JsonArray(line);
            Path file = root.resolve(entry.getString(0));
            Files.createDirectories(file.getParent());
            Files.writeString(file, entry.getString(1));
        }
    }

    /** Each setup has its own fixture, because the run ids on disk must match those in the stores. */
    private static String runsFixture(Setup setup) {
        return setup.hasRedis() ? "runs.jsonl" : "runs-mysql-only.jsonl";
    }

    /** Each setup has its own fixture, because MySQL does not receive every pending trigger when Redis is also used. */
    private static String sqlFixture(Setup setup) {
        return setup.hasRedis() ? "mysql.sql" : "mysql-only.sql";
    }

    private static String dump(RedisProbe redis) throws Exception {
        List<JsonArray> commands = new ArrayList<>();
        for (String key : new TreeSet<>(redis.list("KEYS", "*"))) {
            String type = redis.command("TYPE", key);
            if (type.equals("string")) {
                commands.add(JsonArray.of("SET", key, redis.command("GET", key)));
            } else if (type.equals("hash")) {
                JsonArray command = JsonArray.of("HSET", key);
                for (String field : redis.list("HKEYS", key)) {
                    command.add(field).add(redis.command("HGET", key, field));
                }
                commands.add(command);
            } else if (type.equals("stream")) {
                for (Response entry : Objects.requireNonNull(redis.rawCommand("XRANGE", key, "-", "+"))) {
                    JsonArray command = JsonArray.of("XADD", key, entry.get(0).toString());
                    entry.get(1).forEach(word -> command.add(word.toString()));
                    commands.add(command);
                }
            } else if (type.equals("zset")) {
                for (String member : redis.list("ZRANGE", key, "0", "-1")) {
                    commands.add(JsonArray.of("ZADD", key, score(redis, key, member), member));
                }
            } else if (!type.equals("none")) {
                throw new IllegalStateException("cannot record " + key + ", which is a " + type);
            }
            String ttl = redis.command("PTTL", key);
            if (!ttl.startsWith("-")) {
                commands.add(JsonArray.of("PEXPIRE", key, ttl));
            }
        }
        return String.join("\n", commands.stream().map(JsonArray::encode).toList()) + "\n";
    }

    /** Formats a score without an exponent, so that it is recognized as a timestamp. */
    private static String score(RedisProbe redis, String key, String member) throws Exception {
        return new BigDecimal(redis.command("ZSCORE", key, member))
                .stripTrailingZeros()
                .toPlainString();
    }

    private static String dump(MysqlProbe mysql) throws Exception {
        StringBuilder sql = new StringBuilder();
        for (String table : List.of("indexer_lock", "indexer_lock_done")) {
            String columns = mysql.query("""
                    SELECT GROUP_CONCAT('QUOTE(`', column_name, '`)' ORDER BY ordinal_position)
                    FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = '%s'""".formatted(table));
            if (!columns.equals("null")) {
                String rows = mysql.query("SELECT GROUP_CONCAT('(', CONCAT_WS(', ', %s), ')' SEPARATOR ',\n') FROM %s"
                        .formatted(columns, table));
                sql.append("INSERT INTO %s VALUES\n%s;\n".formatted(table, rows));
            }
        }
        return sql.toString().replace(mysql.query("SELECT DATABASE()"), DATABASE);
    }

    private static String relative(String text, long now) {
        String withoutDates = ISO_TIME.matcher(text)
                .replaceAll(time ->
                        "<now%+diso>".formatted(Instant.parse(time.group()).toEpochMilli() - now));
        return TIMESTAMP
                .matcher(withoutDates)
                .replaceAll(time -> time.group(1) == null
                        ? "<now%+dms>".formatted(Long.parseLong(time.group()) - now)
                        : "<now%+dus>".formatted(Long.parseLong(time.group()) - now * 1000));
    }

    private static String absolute(String text, long now) {
        return RELATIVE.matcher(text).replaceAll(time -> {
            long offset = Long.parseLong(time.group(1));
            return switch (time.group(2)) {
                case "ms" -> Long.toString(now + offset);
                case "us" -> Long.toString(now * 1000 + offset);
                default -> Instant.ofEpochMilli(now + offset).toString();
            };
        });
    }
}
