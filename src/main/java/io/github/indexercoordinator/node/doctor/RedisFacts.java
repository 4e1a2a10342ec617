package io.github.indexercoordinator.node.doctor;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The properties of a Redis or Valkey server that {@code doctor} checks. Those that the user may not query are empty.
 *
 * @param address host and port
 * @param info the fields of the {@code INFO} response, by name
 * @param refused the required commands that the user may not run, such as {@code SET indexer_lock:price}; an empty
 *     optional if the server cannot check permissions
 * @param magentoKeys the result of a search of the database for Magento's keys
 */
public record RedisFacts(
        String address, Map<String, String> info, Optional<List<String>> refused, MagentoKeys magentoKeys) {
    public RedisFacts {
        info = Map.copyOf(info);
    }

    /** Parses an {@code INFO} response. */
    public static Map<String, String> read(String info) {
        return info.lines()
                .map(line -> line.split(":", 2))
                .filter(parts -> parts.length == 2)
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1].strip(), (first, second) -> first));
    }

    Optional<String> of(String name) {
        return Optional.ofNullable(info.get(name));
    }

    boolean is(String name, String value) {
        return of(name).filter(value::equals).isPresent();
    }

    /** Whether more than 90% of {@code maxmemory} is in use. */
    boolean nearlyFull() {
        double limit = number("maxmemory");
        return limit > 0 && number("used_memory") > 0.9 * limit;
    }

    private double number(String name) {
        return of(name).map(Double::parseDouble).orElse(0.0);
    }

    /** The server's name and version, such as {@code Redis 7.0.15}. */
    String product() {
        return of("valkey_version")
                .map(version -> "Valkey " + version)
                .or(() -> of("redis_version").map(version -> "Redis " + version))
                .orElse("version unknown");
    }
}
