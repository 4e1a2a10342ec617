package io.github.indexercoordinator.config;

/** Matches names against patterns in which {@code *} is any text and {@code ?} one character. */
public final class Glob {
    private Glob() {}

    /** Letter case is ignored. The pattern may otherwise contain only letters, digits, '.', '_' and '-'. */
    public static boolean matches(String glob, String name) {
        return name.matches("(?i)" + glob.replace(".", "\\.").replace('?', '.').replaceAll("\\*+", ".*"));
    }
}
