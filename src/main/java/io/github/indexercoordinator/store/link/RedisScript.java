package io.github.indexercoordinator.store.link;

import com.google.errorprone.annotations.Immutable;
import io.github.indexercoordinator.config.Digest;
import io.github.indexercoordinator.config.host.JarText;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Lua script with its SHA-1 digest. Immutable.
 *
 * @param text the argument of {@code EVAL}
 * @param sha the argument of {@code EVALSHA}
 */
@Immutable
public record RedisScript(String text, String sha) {
    private static final Pattern INCLUDE = Pattern.compile("(?m)^ *-- include (\\S+)$");

    /**
     * Reads a script from the class path. A line {@code -- include other.lua} is replaced by that file from the same
     * folder, because Lua in Redis cannot load files.
     *
     * @throws IllegalStateException if a file is missing
     */
    public static RedisScript ofResource(String path) {
        String folder = path.substring(0, path.lastIndexOf('/') + 1);
        String text = INCLUDE.matcher(JarText.read(path))
                .replaceAll(include -> Matcher.quoteReplacement(JarText.read(folder + include.group(1))));
        return new RedisScript(text, Digest.hex("SHA-1", text));
    }
}
