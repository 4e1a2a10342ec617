package io.github.indexercoordinator.magento.opcache;

import io.github.indexercoordinator.config.host.FileAccess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The options that turn on OPcache's file cache, and the commands that accept them. */
public final class PhpOptions {
    /** Matches names such as php, php8.3, php83-cli, ea-php83 and php-8.3. */
    private static final Pattern PHP = Pattern.compile("(.*/)?(ea-|alt-|zts-)?php(-?[0-9][0-9.]*|-cli|-zts)*");

    private static final Set<String> WITH_VALUE = Set.of("-d", "--define", "-c", "--php-ini", "-z", "--zend-extension");

    private PhpOptions() {}

    /**
     * Why a command cannot get the options, as a phrase such as "starts PHP through a wrapper". Empty if it accepts
     * them. Blocks for a limited time.
     *
     * @param interpreter the words before the script
     * @param directory the job's working directory
     */
    public static Optional<String> obstacle(List<String> interpreter, String directory) {
        if (!startsPhpDirectly(interpreter) || isScript(interpreter.get(0), directory)) {
            // The wrapper may start PHP in a container or as a different user, without access to the directory.
            return Optional.of("starts PHP through a wrapper");
        }
        if (interpreter.stream().skip(1).anyMatch(word -> word.contains("opcache."))) {
            return Optional.of("has its own opcache options");
        }
        return Optional.empty();
    }

    private static boolean startsPhpDirectly(List<String> words) {
        if (words.isEmpty() || !PHP.matcher(words.get(0)).matches()) {
            return false;
        }
        for (int i = 1; i < words.size(); i++) {
            if (!words.get(i).startsWith("-") && !WITH_VALUE.contains(words.get(i - 1))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether the program is a path to a script. A {@code php} from the PATH always counts as PHP itself, even if a
     * version manager has made it a script.
     */
    private static boolean isScript(String program, String directory) {
        if (!program.contains("/")) {
            return false;
        }
        Path file = Path.of(directory).resolve(program);
        try {
            return FileAccess.to(file).call(() -> {
                try (InputStream start = Files.newInputStream(file)) {
                    return start.read() == '#' && start.read() == '!';
                }
            });
        } catch (IOException unreadable) {
            return false; // A program that is executable but unreadable can only be a binary.
        }
    }

    /**
     * Returns the command with the file cache options. The last four options restore PHP's defaults, which a php.ini
     * for production may have changed.
     */
    static List<String> addTo(List<String> command, Path directory) {
        // PHP parses the value as a double-quoted INI string.
        String escaped = directory.toString().replaceAll("[\\\\\"$]", "\\\\$0");
        List<String> words = new ArrayList<>(command);
        words.addAll(
                1,
                List.of(
                        "-dopcache.enable_cli=1",
                        "-dopcache.file_cache=" + escaped,
                        "-dopcache.file_cache_only=1",
                        // The optimizer would cache the result of extension_loaded(), even after the extension is
                        // removed.
                        "-dopcache.optimization_level=0",
                        "-dopcache.validate_timestamps=1",
                        "-dopcache.file_cache_consistency_checks=1",
                        "-dopcache.file_update_protection=2",
                        "-dopcache.save_comments=1"));
        return words;
    }
}
