package io.github.indexercoordinator.magento.install;

import io.github.indexercoordinator.config.host.UntrustedFile;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads Magento's PHP configuration files, either by executing them with PHP or by parsing their literals.
 *
 * @param php the PHP program; it may be missing
 * @param root whether this process runs as root, in which case it executes no file, because other users may be able to
 *     write it
 */
public record PhpFiles(String php, BoundedProcess process, boolean root) {
    // Discards the file's own output, which would otherwise precede the JSON.
    private static final String SCRIPT = "ob_start();"
            // A file cache that php.ini enables could return an earlier version of the file.
            + " function_exists('ini_set') && ini_set('opcache.enable', '0');"
            + " $values = (static function ($file) { return include $file; })($argv[1]);"
            + " ob_end_clean(); echo json_encode($values, JSON_PARTIAL_OUTPUT_ON_ERROR);";

    private static final String IGNORE_WARNINGS = "error_reporting(0);";
    // Exits on a warning, unless the @ operator has suppressed it by removing E_WARNING from error_reporting().
    private static final String EXIT_ON_WARNING = "error_reporting(E_WARNING);"
            + " set_error_handler(static function ($level) { if ($level & error_reporting()) { exit(1); } });";

    /**
     * Evaluates the file with PHP. Falls back to {@link #readLiterals} if PHP is missing or fails, or if this process
     * runs as root.
     */
    public PhpArray evaluateLeniently(Path file) throws IOException {
        return evaluate(file, IGNORE_WARNINGS + SCRIPT);
    }

    /**
     * Like {@link #evaluateLeniently}, but also falls back to the literal values if PHP raises a warning, for example
     * for a missing include.
     */
    public PhpArray evaluateStrictly(Path file) throws IOException {
        return evaluate(file, EXIT_ON_WARNING + SCRIPT);
    }

    private PhpArray evaluate(Path file, String script) throws IOException {
        Optional<PhpArray> evaluated = root ? Optional.empty() : evaluateWithPhp(file, script);
        return evaluated.isPresent() ? evaluated.get() : readLiterals(file);
    }

    private Optional<PhpArray> evaluateWithPhp(Path file, String script) {
        try {
            String answer = process.ask(List.of(php, "-r", script, "--", file.toString()), file.resolveSibling(""));
            return Optional.of(flattened(new JsonObject(answer)));
        } catch (IOException | DecodeException | ClassCastException none) {
            return Optional.empty();
        }
    }

    static PhpArray flattened(JsonObject array) {
        Map<String, String> values = new LinkedHashMap<>();
        flatten("", array, values);
        return new PhpArray(values, List.of());
    }

    private static void flatten(String path, @Nullable Object value, Map<String, String> values) {
        if (value instanceof JsonObject object) {
            object.forEach(entry -> flatten(join(path, entry.getKey()), entry.getValue(), values));
        } else if (value instanceof JsonArray array) {
            for (int i = 0; i < array.size(); i++) {
                flatten(join(path, String.valueOf(i)), array.getValue(i), values);
            }
        } else {
            values.put(path, value == null || value.equals(false) ? "" : value.equals(true) ? "1" : value.toString());
        }
    }

    private static String join(String path, String name) {
        return path.isEmpty() ? name : path + "/" + name;
    }

    /** Reads only the file's literal values, without executing it. */
    public PhpArray readLiterals(Path file) throws IOException {
        return PhpArrayReader.read(UntrustedFile.read(file));
    }
}
