package io.github.indexercoordinator.config;

import java.util.List;
import java.util.regex.Pattern;

/** Tells PHP itself from a wrapper such as {@code docker exec}, behind which PHP can outlive its run. */
public final class PhpCommand {
    /** Matches a PHP binary and its options. The words are joined by NUL, which no argument contains. */
    private static final Pattern PLAIN_PHP = Pattern.compile("([^\0]*/)?php[0-9.]*(\0(-[cd]\0?[^\0]+|-[fn]))*+");

    private PhpCommand() {}

    /** {@return whether these words are only a PHP binary and its options} */
    public static boolean isPlain(List<String> words) {
        return PLAIN_PHP.matcher(String.join("\0", words)).matches();
    }
}
