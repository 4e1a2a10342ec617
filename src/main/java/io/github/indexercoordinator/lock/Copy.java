package io.github.indexercoordinator.lock;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/**
 * A ledger as one store holds it. A store compares only the text, whereas a node compares the parsed ledger.
 *
 * @param ledger everything that could be read from the text
 * @param fault why the text could not be read in full
 */
record Copy(String text, Ledger ledger, UnknownFields unknown, Optional<LedgerFault> fault) {
    static final Copy NONE = new Copy("", Ledger.NONE, UnknownFields.NONE, Optional.empty());

    private static final Comparator<Ledger> PROGRESS = Comparator.comparingLong(Ledger::fence)
            .thenComparingLong(ledger -> ledger.last().info().endedAtMillis())
            .thenComparingLong(Ledger::wantedFence)
            .thenComparingLong(ledger -> ledger.pause().number());

    static Copy of(String text) {
        return text.isEmpty() ? NONE : LedgerText.read(text);
    }

    boolean corrupt() {
        return fault.isPresent() && fault.get().kind() == LedgerFault.Kind.CORRUPT;
    }

    boolean newerFormat() {
        return fault.isPresent() && fault.get().kind() == LedgerFault.Kind.NEWER_FORMAT;
    }

    /** This copy with the unknown fields of the most advanced copy, if any of the given copies is ahead of this one. */
    Copy withUnknownFieldsOfNewest(Collection<Copy> copies) {
        Copy newest = this;
        for (Copy copy : copies) {
            if (PROGRESS.compare(copy.ledger, newest.ledger) > 0) {
                newest = copy;
            }
        }
        return new Copy(text, ledger, newest.unknown, fault);
    }

    /** The text that stores {@code next} in place of this copy. A text in a newer format is never changed. */
    String textOf(Ledger next) {
        boolean unchanged = fault.isEmpty() && next.equals(ledger);
        return unchanged || newerFormat() ? text : LedgerText.write(next, unknown.carriedTo(next));
    }

    /** The store's copy after it has applied a write of {@code next}. */
    Copy after(LockStore.Write write, Ledger next) {
        return newerFormat() ? this : new Copy(write.newLedger(), next, unknown.carriedTo(next), Optional.empty());
    }
}
