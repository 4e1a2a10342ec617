package io.github.indexercoordinator.testing;

/** Prepares the text of {@code status} for assertions that are not about its layout. */
public final class StatusPages {
    private StatusPages() {}

    /** Each problem, remedy and table row on one line. Lines of job output, which are indented less, stay apart. */
    public static String unwrapped(String text) {
        return text.replaceAll("\n {5,}+(?!-> )", " ").replaceAll("\n +-> ", "\n  -> ");
    }
}
