package io.github.indexercoordinator.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.event.TimeText;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LimitsTest {
    private static final Path DOCUMENTED = Path.of("docs/reference/limits.md");
    private static final Path TESTS = Path.of("src", "test", "java");
    private static final Pattern ROW = Pattern.compile("\\| [^|]+ \\| ([^|]+) \\| [^|]+ \\| `([A-Z_]+)` \\|");

    @Test
    void documentationListsEveryLimitWithItsValue() throws Exception {
        Map<String, String> documented = new TreeMap<>();
        for (String line : Files.readAllLines(DOCUMENTED)) {
            Matcher row = ROW.matcher(line);
            if (row.matches()) {
                documented.put(row.group(2), row.group(1));
            }
        }
        assertEquals(limits(), documented);
    }

    @Test
    void everyLimitIsReferencedByATest() throws Exception {
        String tests = sources();
        assertEquals(
                List.of(),
                limits().keySet().stream()
                        .filter(name -> !tests.contains("Limits." + name))
                        .toList());
    }

    @Test
    void luaScriptsAndSqlSchemaUseTheDeclaredLimits() throws IOException {
        String lua = Files.readString(Path.of("src", "main", "resources", "lua", "read-owner.lua"));
        assertTrue(Files.readString(Path.of("src/main/resources/lua/read-ledger.lua"))
                .contains("#ledger > " + Limits.LEDGER_BYTES + " then"));
        assertTrue(lua.contains(":sub(1, " + Limits.OWNER_CHARACTERS + ")"));
        assertTrue(Files.readString(Path.of("conf", "schema.sql"))
                .contains("ledger VARBINARY(" + Limits.LEDGER_BYTES + ")"));
    }

    private static Map<String, String> limits() throws IllegalAccessException {
        Map<String, String> limits = new TreeMap<>();
        for (Field limit : Limits.class.getFields()) {
            limits.put(limit.getName(), written(limit.getName(), limit.get(null)));
        }
        return limits;
    }

    private static String written(String name, Object limit) {
        if (limit instanceof Duration time) {
            return TimeText.of(time);
        }
        int number = (Integer) limit;
        String count = String.format(Locale.ROOT, "%,d", number);
        if (name.endsWith("CHARACTERS")) {
            return count + " characters";
        }
        if (!name.endsWith("BYTES")) {
            return count;
        }
        if (number % 1024 != 0) {
            return count + " bytes";
        }
        return number % (1 << 20) == 0 ? (number >> 20) + " MiB" : (number >> 10) + " KiB";
    }

    private static String sources() throws IOException {
        try (Stream<Path> files = Files.walk(TESTS)) {
            StringBuilder all = new StringBuilder();
            for (Path file : files.filter(path -> path.toString().endsWith(".java"))
                    .filter(path -> !path.endsWith("LimitsTest.java"))
                    .toList()) {
                all.append(Files.readString(file));
            }
            return all.toString();
        }
    }
}
