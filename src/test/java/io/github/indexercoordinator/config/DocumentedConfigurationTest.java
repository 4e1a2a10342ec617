package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.config.RedisSettings.Topology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the documented keys, defaults and examples against the schema. */
class DocumentedConfigurationTest {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-zA-Z]+)` \\| `([^`]*)` \\|");

    private static final Pattern EXAMPLE = Pattern.compile("(?s)```yaml\n(.*?)```");

    @Test
    void everyJobKeyIsListedWithItsDefault() throws Exception {
        assertThat(rows()).map(row -> row.group(1)).containsExactlyInAnyOrderElementsOf(Schema.namesIn("defaults"));
        for (MatchResult row : rows()) {
            assertIsDefault(Schema.key("defaults." + row.group(1)).orElseThrow(), row.group(2));
        }
    }

    @Test
    void keysThatMayDifferBetweenNodesAreListed() throws Exception {
        String page = Files.readString(Path.of("docs/reference/settings.md"));
        String listed = page.substring(page.indexOf("must match except"), page.indexOf("### Job keys"))
                .replace("credentials", "`username` `password` `passwordFile`");
        for (Key<?> key : Schema.keys()) {
            boolean mayDiffer = Stream.concat(
                            Stream.of(key.path()), Stream.of(key.path().split("\\.")))
                    .anyMatch(name -> listed.contains("`" + name + "`"));
            assertThat(mayDiffer).as(key.path()).isEqualTo(!key.shared());
        }
    }

    private static <T> void assertIsDefault(Key<T> key, String written) throws Exception {
        assertEquals(Map.of(key.path(), key.defaultValue()), Map.of(key.path(), ParsedYaml.value(key, written)));
    }

    @Test
    void examplesForRedisAreValid(@TempDir Path folder) throws Exception {
        LoadedConfiguration load = new LoadedConfiguration(folder);
        load.write("redis-password", "one");
        load.write("sentinel-password", "two");
        List<Topology> loaded = EXAMPLE.matcher(Files.readString(Path.of("docs/reference/redis.md")))
                .results()
                .map(example -> load.of(example.group(1)).redis().topology())
                .toList();
        assertEquals(List.of(Topology.STANDALONE, Topology.SENTINEL, Topology.CLUSTER, Topology.REDLOCK), loaded);
    }

    private static List<MatchResult> rows() throws IOException {
        return ROW.matcher(Files.readString(Path.of("docs/reference/settings.md")))
                .results()
                .toList();
    }
}
