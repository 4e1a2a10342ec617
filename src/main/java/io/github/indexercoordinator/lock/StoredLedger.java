package io.github.indexercoordinator.lock;

import java.util.function.UnaryOperator;

/** Changes a ledger in its stored form, for code that imports state from outside the ledger. */
public final class StoredLedger {
    private StoredLedger() {}

    /** Returns the text to store: the given text itself if the change has no effect or the format is too new. */
    public static String update(String text, UnaryOperator<Ledger> change) {
        Copy copy = Copy.of(text);
        Ledger changed = change.apply(copy.ledger());
        return changed.equals(copy.ledger()) ? text : copy.textOf(changed);
    }
}
