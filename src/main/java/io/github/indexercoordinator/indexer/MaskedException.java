package io.github.indexercoordinator.indexer;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** A copy of an exception and its causes, with the secrets in their messages masked. It prints like the original. */
final class MaskedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Bounds the work for a very long chain of causes. */
    private static final int MAX_COPIES = 100;

    private MaskedException(String description) {
        super(description);
    }

    /** @param mask hides the secrets in one line */
    static Throwable copyOf(Throwable original, UnaryOperator<String> mask) {
        return copyOf(original, mask, Collections.newSetFromMap(new IdentityHashMap<>()));
    }

    private static Throwable copyOf(Throwable original, UnaryOperator<String> mask, Set<Throwable> seen) {
        seen.add(original);
        Throwable copy =
                new MaskedException(original.toString().lines().map(mask).collect(Collectors.joining("\n")));
        copy.setStackTrace(original.getStackTrace());
        Throwable cause = original.getCause();
        if (cause != null && !seen.contains(cause) && seen.size() < MAX_COPIES) {
            copy.initCause(copyOf(cause, mask, seen));
        }
        for (Throwable suppressed : original.getSuppressed()) {
            if (!seen.contains(suppressed) && seen.size() < MAX_COPIES) {
                copy.addSuppressed(copyOf(suppressed, mask, seen));
            }
        }
        return copy;
    }

    /** Returns only the message, which already starts with the class name of the original exception. */
    @Override
    @SuppressWarnings("OverrideThrowableToString")
    public String toString() {
        return String.valueOf(getMessage());
    }
}
