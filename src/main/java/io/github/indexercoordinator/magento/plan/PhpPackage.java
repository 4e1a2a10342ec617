package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.config.host.JarText;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Turns the PHP files of the jar into arguments for {@code php}, as {@code Loader.php} expects them. Linux limits each
 * argument to 128 KiB, so every file has its own.
 */
final class PhpPackage {
    /** Required at the top level, where a shop may have added global variables to it. */
    static final String BOOTSTRAP = "app/bootstrap.php";

    private static final String FOLDER = "/magento/";
    private static final Pattern COMMENT_OR_INDENT = Pattern.compile("(?m)^ *(?://.*|/\\*\\*(?s:.*?)\\*/)|^ +");

    private static final String LOADER = read("Loader.php").replaceFirst("^<\\?php", "");
    private static final List<String> CLASSES = JarText.list(FOLDER).stream()
            .filter(path -> path.contains("/") && path.endsWith(".php"))
            .map(PhpPackage::argument)
            .toList();

    private PhpPackage() {}

    /** The arguments that run a script of the package. The script's own arguments may follow. */
    static List<String> arguments(String script) {
        List<String> words = new ArrayList<>();
        words.add("-r");
        // The comment shows the script at the start of a process listing.
        words.add("/* %1$s */%2$sLoader::install(); require '%3$s'; Loader::run('%1$s');"
                .formatted(script, LOADER, BOOTSTRAP));
        words.add("--");
        words.add(argument(script));
        words.addAll(CLASSES);
        words.add("--");
        return List.copyOf(words);
    }

    private static String argument(String path) {
        return path + "\n" + read(path);
    }

    /** Leaves out comments and indentation, but no line break, for wrappers that join all arguments into one. */
    private static String read(String path) {
        return COMMENT_OR_INDENT
                .matcher(JarText.read(FOLDER + path))
                .replaceAll(match -> match.group().replaceAll("[^\n]", ""));
    }
}
