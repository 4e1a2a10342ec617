package io.github.indexercoordinator.magento.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.config.host.JarText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.DeflaterInputStream;

/**
 * Turns the PHP files of the jar into arguments for {@code php}, as {@code Loader.php} expects them. Linux limits each
 * argument to 128 KiB, so every file has its own.
 */
final class PhpPackage {
    /** Required at the top level, where a shop may have added global variables to it. */
    static final String BOOTSTRAP = "app/bootstrap.php";

    private static final String FOLDER = "/magento/";
    private static final Pattern COMMENT_OR_INDENT = Pattern.compile("(?m)^ *(?://.*|/\\*\\*(?s:.*?)\\*/)|^ +");

    private static final Pattern PHP_BINARY = Pattern.compile("(/.*/)?php[\\d.]*");
    private static final String DECODER = "fn (string $source): string => gzuncompress(base64_decode($source))";

    private static final String LOADER = read("Loader.php").replaceFirst("^<\\?php", "");
    private static final List<Source> CLASSES = JarText.list(FOLDER).stream()
            .filter(path -> path.contains("/") && path.endsWith(".php"))
            .map(Source::of)
            .toList();

    private final Source script;

    private record Source(String path, String text) {
        static Source of(String path) {
            return new Source(path, read(path));
        }

        String argument(boolean compressed) {
            return path + "\n" + (compressed ? compress(text) : text);
        }
    }

    /** @param script the file that runs after Magento's bootstrap */
    PhpPackage(String script) {
        this.script = Source.of(script);
    }

    /**
     * The arguments that run the script. Its own arguments may follow.
     *
     * @param program the first word of the command. A wrapper gets the files compressed, because it may join them into
     *     one argument, as for {@code su -c}. PHP gets plain text, which no malware scanner takes for obfuscation.
     */
    List<String> arguments(String program) {
        boolean compressed = !PHP_BINARY.matcher(program).matches();
        // The comment shows the script at the start of a process listing.
        String code = "/* %1$s */%2$sLoader::install(%3$s); require '%4$s'; Loader::run('%1$s');"
                .formatted(script.path(), LOADER, compressed ? DECODER : "", BOOTSTRAP);
        List<String> words = new ArrayList<>(List.of("-r", code, "--", script.argument(compressed)));
        CLASSES.forEach(file -> words.add(file.argument(compressed)));
        words.add("--");
        return words;
    }

    private static String compress(String text) {
        try (InputStream bytes = new DeflaterInputStream(new ByteArrayInputStream(text.getBytes(UTF_8)))) {
            return Base64.getEncoder().encodeToString(bytes.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Leaves out comments and indentation, but no line break. */
    private static String read(String path) {
        return COMMENT_OR_INDENT
                .matcher(JarText.read(FOLDER + path))
                .replaceAll(match -> match.group().replaceAll("[^\n]", ""));
    }
}
