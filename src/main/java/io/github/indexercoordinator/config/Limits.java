package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.host.UntrustedFile;
import java.time.Duration;

/**
 * Limits on input from local users, Redis clients, commands and Magento's files. docs/reference/limits.md has the same
 * table, and says what happens beyond each limit. A test compares the two, and checks that each limit has a test.
 */
public final class Limits {
    /** HTTP connections; each may keep a body in memory, and a file handle. */
    public static final int CONNECTIONS = 400;
    /** For a request's head, and again for its body, however busily they drip in. */
    public static final Duration REQUEST_TIME = Duration.ofSeconds(10);
    /** One indexer, an id and a source; or a pause and its reason. */
    public static final int BODY_BYTES = 4 << 10;
    /** Answers that clients have not read yet, all together. */
    public static final int UNREAD_BYTES = 16 << 20;

    public static final int EVENT_READERS = 100;
    /** In one answer. */
    public static final int HISTORY_EVENTS = 1_000;
    /** Reading it takes megabytes. */
    public static final int HISTORY_READERS = 2;

    public static final int HISTORY_WAITING = 100;
    /** How far back one can ask who was skipped. */
    public static final Duration CONTENTION_TIME = Duration.ofDays(31);

    /** Programs that are connected to ask for locks. */
    public static final int DOOR_CONNECTIONS = 1_000;
    /** Names that they hold, as people are shown them. */
    public static final int DOOR_LOCKS_SHOWN = 200;
    /** What one of them holds at a time. */
    public static final int DOOR_NAMES = 20;
    /** A name that a program has chosen, in printable ASCII characters. */
    public static final int LOCK_NAME_CHARACTERS = 128;
    /** What one of them says. */
    public static final int DOOR_LINE_BYTES = 4 << 10;
    /** And says before it has had the answer. */
    public static final int DOOR_LINES = 50;

    /** A message on a channel of Redis. */
    public static final int MESSAGE_BYTES = 64 << 10;

    public static final int TRIGGER_ID_CHARACTERS = 128;
    /** How far the clocks of those may be ahead who ask for a slot of the schedule. */
    public static final Duration SLOT_AHEAD = Duration.ofMinutes(2);
    /** Decided at a time, of one source: a heartbeat of their indexers waits behind no more. */
    public static final int TRIGGERS_AT_ONCE = 50;
    /** Waiting for that, for one indexer. */
    public static final int TRIGGERS_OF_ONE = 1_000;
    /** And for all. */
    public static final int TRIGGERS = 20_000;

    /** An event in the history. */
    public static final int EVENT_BYTES = 8 << 10;
    /** Its fields, and the entries of lists in them, together. */
    public static final int EVENT_PARTS = 200;
    /** Remembered by a node. */
    public static final int EVENTS = 1_000;

    public static final int EVENTS_CHARACTERS = 1_000_000;
    /** What a lock store remembers of an indexer; {@code lua/read-ledger.lua} and {@code schema.sql} have it too. */
    public static final int LEDGER_BYTES = 16_000;
    /** The value of a shared record, which must fit the ledger's MySQL column together with its envelope. */
    public static final int RECORD_BYTES = 15_000;
    /** Of a lock's owner, as it is shown; {@code lua/store.lua} has it too. */
    public static final int OWNER_CHARACTERS = 200;

    /** A line of a command's output. */
    public static final int LINE_CHARACTERS = 8_192;
    /** What is kept of a run's output. */
    public static final int OUTPUT_BYTES = 64 << 10;
    /** For how many runs. */
    public static final int OUTPUTS = 100;

    /** Output of all runs that waits for the disk. */
    public static final int OUTPUT_BUFFER_BYTES = 16 << 20;

    /** Files of stored runs and their output. */
    public static final int OUTPUT_FILES = 20_000;

    /** Full output in one response. */
    public static final int OUTPUT_CHUNK_BYTES = 256 << 10;

    public static final int CONFIGURATION_BYTES = 1 << 20;
    /** A file that another user may have written, and what Magento or PHP answer. */
    public static final int FILE_BYTES = UntrustedFile.MAX_BYTES;
    /** For PHP to work out a file. */
    public static final Duration PHP_TIME = Duration.ofSeconds(5);
    /** For Magento to name its indexers: a cold start takes seconds, and longer on a machine under load. */
    public static final Duration MAGENTO_TIME = Duration.ofSeconds(30);

    private Limits() {}
}
