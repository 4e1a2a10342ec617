package io.github.indexercoordinator.config;

/** Matches names against patterns in which {@code *} is any text and {@code ?} one character. */
public final class Glob {
    private Glob() {}

    /**
     * Whether the name matches, ignoring letter case. Apart from wildcards, the pattern must contain only letters,
     * digits, '.', '_' and '-'.
     */
    public static boolean matches(String glob, String name) {
        return name.matches("(?i)" + glob.replace(".", "\\.").replace('?', '.').replaceAll("\\*+", ".*"));
    }
}
