package io.github.indexercoordinator.compatibility;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.PhpShop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Dumps and restores what has changed in a fake shop: its tables as SQL, and its files in {@code var} as comments. Of
 * the trace, it keeps only which entities were indexed and which tags were purged, not in which order. Timestamps are
 * relative to the moment of the dump.
 */
final class ShopRecording {
    /** The {@code flag} rows quote these tables, so they are recorded even if they have not changed. */
    private static final List<String> STATE_TABLES = List.of("m2_indexer_state", "m2_mview_state");

    /** Times that are further from the dump are constants of the shop or the scenario. */
    private static final long MAX_SECONDS = 600;
    /** Keeps the stamps of the recording apart from those that the test writes. */
    private static final long AGE_SECONDS = 10;

    private static final DateTimeFormatter UTC = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);
    private static final Pattern DATE_TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d");
    private static final Pattern EPOCH_SECOND = Pattern.compile("\\b\\d{10}\\b");
    private static final Pattern RELATIVE = Pattern.compile("<now([+-]\\d+)(s|utc)>");
    private static final Pattern FILE = Pattern.compile("(?m)^-- (var/\\S+):(.*)\n");
    private static final String TRACE = "var/trace";

    /** The {@code unsalable} row ends with these times. If they differed, the stock indexes would count as rebuilt. */
    private static final String STOCK_TABLES_CREATED = "<creation of the stock tables>\"}";

    private final PhpShop shop;
    private final List<String> checksumsBefore;
    private final Map<String, String> filesBefore;

    /** Starts a recording. */
    ShopRecording(PhpShop shop) throws Exception {
        this.shop = shop;
        checksumsBefore = checksums();
        filesBefore = files();
    }

    /** Returns the changes since the start. */
    String dump() throws Exception {
        List<String> lines = new ArrayList<>();
        files().forEach((name, content) -> {
            if (!content.equals(filesBefore.getOrDefault(name, ""))) {
                lines.add("-- " + name + ":" + content);
            }
        });
        for (String checksum : checksums()) {
            String table = checksum.substring(checksum.indexOf('.') + 1, checksum.indexOf('\t'));
            if (STATE_TABLES.contains(table) || !checksumsBefore.contains(checksum)) {
                lines.addAll(dump(table));
            }
        }
        String abbreviated = lines.stream().map(RepeatedItems::abbreviate).collect(joining("\n", "", "\n"));
        assertThat(RepeatedItems.expand(abbreviated).lines()).containsExactlyElementsOf(lines);
        return relative(
                abbreviated.replace(stockTablesCreated(shop), STOCK_TABLES_CREATED),
                Instant.now().getEpochSecond());
    }

    /** Applies a dump to a shop that is in the same state as at the start of the recording. */
    static void restore(Path fixture, PhpShop shop) throws Exception {
        long now = Instant.now().getEpochSecond() - AGE_SECONDS;
        String stored = Files.readString(fixture).replace(STOCK_TABLES_CREATED, stockTablesCreated(shop));
        String dump = RepeatedItems.expand(absolute(stored, now));
        for (MatchResult line : FILE.matcher(dump).results().toList()) {
            Path file = shop.root().resolve(line.group(1));
            Files.createDirectories(file.getParent());
            if (line.group(1).equals(TRACE)) {
                Files.write(file, List.of(line.group(2).split(",", -1)));
            } else {
                Files.writeString(file, line.group(2));
            }
        }
        shop.database().execute(FILE.matcher(dump).replaceAll(""));
    }

    private static String stockTablesCreated(PhpShop shop) throws Exception {
        List<String> times = shop.database().query("""
                SELECT create_time FROM information_schema.tables WHERE table_schema = DATABASE()
                AND table_name IN ('m2_cataloginventory_stock_status', 'm2_inventory_stock_2') ORDER BY table_name""");
        return String.join(" ", times) + "\"}";
    }

    private List<String> checksums() throws Exception {
        List<String> tables = shop.database().query("""
                SELECT table_name FROM information_schema.tables
                WHERE table_schema = DATABASE() AND table_type = 'BASE TABLE' ORDER BY 1""");
        return shop.database().query("CHECKSUM TABLE " + String.join(", ", tables));
    }

    private Map<String, String> files() throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(shop.root().resolve("var"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(shop.root().relativize(file).toString(), Files.readString(file));
            }
        }
        contents.put(TRACE, completedWork());
        return contents;
    }

    private String completedWork() throws IOException {
        return shop.trace().stream()
                .filter(line -> line.startsWith("index ") || line.startsWith("purge "))
                .distinct()
                .sorted(Comparator.comparing((String line) -> line.replaceFirst("\\d+$", ""))
                        .thenComparing(String::length)
                        .thenComparing(Comparator.naturalOrder()))
                .collect(joining(","));
    }

    private List<String> dump(String table) throws Exception {
        String ofTable = "WHERE table_schema = DATABASE() AND table_name = '%s'".formatted(table);
        List<String> columns = shop.database()
                .query("SELECT CONCAT('QUOTE(', column_name, ')') FROM information_schema.columns " + ofTable
                        + " ORDER BY ordinal_position");
        List<String> rows = shop
                .database()
                .query("SELECT CONCAT('(', CONCAT_WS(', ', %s), ')') FROM %s"
                        .formatted(String.join(", ", columns), table))
                .stream()
                // The database client doubles each backslash.
                .map(row -> row.replace("\\\\", "\\"))
                .toList();
        List<String> statements = new ArrayList<>(List.of("DELETE FROM " + table + ";"));
        if (table.equals("m2_flag")) {
            rows.forEach(row -> statements.add("INSERT INTO m2_flag VALUES " + row + ";"));
        } else if (!rows.isEmpty()) {
            statements.addAll(List.of("INSERT INTO " + table + " VALUES", String.join(",", rows), ";"));
        }
        statements.addAll(shop.database().query("""
                SELECT CONCAT('ALTER TABLE ', table_name, ' AUTO_INCREMENT = ', auto_increment, ';')
                FROM information_schema.tables %s AND auto_increment IS NOT NULL""".formatted(ofTable)));
        return statements;
    }

    private static String relative(String text, long now) {
        String withoutDates = DATE_TIME.matcher(text).replaceAll(time -> {
            long second = LocalDateTime.parse(time.group(), UTC).toEpochSecond(ZoneOffset.UTC);
            return placeholder(time, second - now, "utc");
        });
        return EPOCH_SECOND
                .matcher(withoutDates)
                .replaceAll(time -> placeholder(time, Long.parseLong(time.group()) - now, "s"));
    }

    private static String placeholder(MatchResult time, long offset, String format) {
        return Math.abs(offset) > MAX_SECONDS ? time.group() : "<now%+d%s>".formatted(offset, format);
    }

    private static String absolute(String text, long now) {
        return RELATIVE.matcher(text).replaceAll(time -> {
            long second = now + Long.parseLong(time.group(1));
            if (time.group(2).equals("s")) {
                return Long.toString(second);
            }
            return UTC.format(LocalDateTime.ofEpochSecond(second, 0, ZoneOffset.UTC));
        });
    }
}
