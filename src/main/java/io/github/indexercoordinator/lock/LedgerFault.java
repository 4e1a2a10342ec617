package io.github.indexercoordinator.lock;

/** Why a store's copy of a ledger cannot be read in full, and what the operator should do about it. */
public record LedgerFault(Kind kind, String summary, String remedy) {
    /** Determines whether the copy may be overwritten. */
    public enum Kind {
        /** The readable parts are used, and the next write replaces the rest. */
        CORRUPT,
        /** This version neither changes the ledger nor takes its lock. */
        NEWER_FORMAT
    }

    /** A change was refused because a store holds the job's ledger in a newer format. */
    static final class NewerFormatException extends Exception {
        NewerFormatException(String job, LedgerFault fault) {
            super(job + ": " + fault.message());
        }
    }

    static LedgerFault corrupt(String detail) {
        return new LedgerFault(
                Kind.CORRUPT,
                "the stored job state is corrupt (" + detail + ")",
                "nodes repair it from another copy if one exists; otherwise check for a lost pause or pending run");
    }

    public static LedgerFault newerFormat(long format) {
        return new LedgerFault(
                Kind.NEWER_FORMAT,
                "the stored job state has format " + format + ", which is newer than the supported format "
                        + LedgerText.FORMAT,
                "upgrade the coordinator on this server; until then it does not run or change the job");
    }

    /** The summary and the remedy in one line. */
    public String message() {
        return summary + ": " + remedy;
    }
}
