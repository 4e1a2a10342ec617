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
import java.util.zip.Deflater;
import java.util.zip.DeflaterInputStream;

/**
 * Turns the PHP files of the jar into arguments for {@code php}, as {@code Loader.php} expects them. Linux limits each
 * argument to 128 KiB, so each file is a separate argument. The files are compressed, because the command may be a
 * wrapper that joins its arguments into one, for example for {@code su -c}.
 */
final class PhpPackage {
    /**
     * Magento's bootstrap file. It is required at PHP's top level, because a shop may have added global variables to
     * it.
     */
    static final String BOOTSTRAP = "app/bootstrap.php";

    private static final String FOLDER = "/magento/";
    private static final int DICTIONARY_BYTES = 32_768;
    private static final Pattern COMMENT_OR_INDENT = Pattern.compile("(?m)^ *(?://.*|/\\*\\*(?s:.*?)\\*/)|^ +");

    private static final String LOADER = read("Loader.php").replaceFirst("^<\\?php", "");
    private static final List<String> CLASSES = classArguments();

    private PhpPackage() {}

    /**
     * The arguments that run a script. Its own arguments may follow.
     *
     * @param script the file that runs after Magento's bootstrap
     */
    static List<String> arguments(String script) {
        // The leading PHP comment makes the script's name visible in a process listing.
        String code = "/* %1$s */%2$sLoader::install(); require '%3$s'; Loader::run('%1$s');"
                .formatted(script, LOADER, BOOTSTRAP);
        List<String> words = new ArrayList<>(List.of("-r", code, "--", argument(script, read(script), "")));
        words.addAll(CLASSES);
        words.add("--");
        return List.copyOf(words);
    }

    /**
     * The compressed class files. They are too short to compress well alone, so each uses those before it as its
     * dictionary.
     */
    private static List<String> classArguments() {
        List<String> arguments = new ArrayList<>();
        StringBuilder earlier = new StringBuilder();
        for (String path : JarText.list(FOLDER)) {
            if (path.contains("/") && path.endsWith(".php")) {
                String source = read(path);
                arguments.add(argument(path, source, earlier.toString()));
                earlier.append(source);
            }
        }
        return List.copyOf(arguments);
    }

    private static String argument(String path, String source, String earlier) {
        Deflater deflater = new Deflater();
        byte[] dictionary = earlier.getBytes(UTF_8);
        int length = Math.min(DICTIONARY_BYTES, dictionary.length);
        if (length > 0) {
            deflater.setDictionary(dictionary, dictionary.length - length, length);
        }
        try (InputStream bytes = new DeflaterInputStream(new ByteArrayInputStream(source.getBytes(UTF_8)), deflater)) {
            return path + "\n" + Base64.getEncoder().encodeToString(bytes.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            deflater.end();
        }
    }

    /**
     * Reads a PHP file without its indentation and the comments that start a line. Line breaks are kept, so line
     * numbers stay the same.
     */
    private static String read(String path) {
        return COMMENT_OR_INDENT
                .matcher(JarText.read(FOLDER + path))
                .replaceAll(match -> match.group().replaceAll("[^\n]", ""));
    }
}
