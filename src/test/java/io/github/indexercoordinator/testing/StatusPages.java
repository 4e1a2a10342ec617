package io.github.indexercoordinator.testing;

/** Prepares the text of {@code status} for assertions that are not about its layout. */
public final class StatusPages {
    private StatusPages() {}

    /**
     * Joins wrapped text, so that each problem, remedy and table row is on one line. Lines of job output are indented
     * less, and are not joined.
     */
    public static String unwrapped(String text) {
        return text.replaceAll("\n {5,}+(?!-> )", " ").replaceAll("\n +-> ", "\n  -> ");
    }
}
