package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.host.UntrustedFile;
import io.github.indexercoordinator.config.yaml.YamlValues;
import java.time.Duration;

/**
 * Limits on input from local users, Redis clients, commands and Magento's files. docs/reference/limits.md lists the
 * same limits, and says what happens beyond each. {@code LimitsTest} compares that page with this class, and checks
 * that each limit has a test.
 */
public final class Limits {
    /** Open HTTP connections. Each uses a file descriptor, and may hold a request body in memory. */
    public static final int CONNECTIONS = 400;
    /** The time to receive a request's headers, and again its body, even if data keeps arriving. */
    public static final Duration REQUEST_TIME = Duration.ofSeconds(10);
    /**
     * The size of a request body, which holds little more than a job name and a trigger id, or the reason for a pause.
     */
    public static final int BODY_BYTES = 4 << 10;
    /** The total size of the responses that clients have not read yet. */
    public static final int UNREAD_BYTES = 16 << 20;

    public static final int EVENT_READERS = 100;
    /** Events in one history response. */
    public static final int HISTORY_EVENTS = 1_000;
    /** Concurrent history requests. Each can use megabytes of memory. */
    public static final int HISTORY_READERS = 2;

    public static final int HISTORY_WAITING = 100;
    /** How far back a report on lock contention can reach. */
    public static final Duration CONTENTION_TIME = Duration.ofDays(31);

    /** Clients connected to the local socket. */
    public static final int DOOR_CONNECTIONS = 1_000;
    /** Named socket locks that are listed for operators. */
    public static final int DOOR_LOCKS_SHOWN = 200;
    /** Locks that one client of the local socket can hold at a time. */
    public static final int DOOR_NAMES = 20;
    /** The length of a named socket lock's name, in printable ASCII characters. */
    public static final int LOCK_NAME_CHARACTERS = 128;
    /** The size of one request on the local socket. */
    public static final int DOOR_LINE_BYTES = 4 << 10;
    /** Unanswered requests of one client of the local socket. */
    public static final int DOOR_LINES = 50;

    /** The size of a message on a Redis channel. */
    public static final int MESSAGE_BYTES = 64 << 10;

    public static final int TRIGGER_ID_CHARACTERS = 128;
    /** How far in the future a requested slot may be, to allow for a caller whose clock is ahead. */
    public static final Duration SLOT_AHEAD = Duration.ofMinutes(2);
    /**
     * Triggers from one source that a node processes concurrently. This bounds the work that can delay a job's
     * heartbeat.
     */
    public static final int TRIGGERS_AT_ONCE = 50;
    /** Triggers of one job that are queued for processing. */
    public static final int TRIGGERS_OF_ONE = 1_000;
    /** Triggers of all jobs that are queued for processing. */
    public static final int TRIGGERS = 20_000;

    /** The size of an event in the history. */
    public static final int EVENT_BYTES = 8 << 10;
    /** The total number of fields and list items in a stored event. */
    public static final int EVENT_PARTS = 200;
    /** Events that a node keeps in memory. */
    public static final int EVENTS = 1_000;

    public static final int EVENTS_CHARACTERS = 1_000_000;
    /**
     * The size of a job's ledger in a lock store. {@code lua/read-ledger.lua} and {@code schema.sql} repeat this value.
     */
    public static final int LEDGER_BYTES = 16_000;
    /**
     * The size of a record that nodes share through a lock store, such as a node's heartbeat. Together with its
     * metadata, it must fit the MySQL column that also holds ledgers.
     */
    public static final int RECORD_BYTES = 15_000;
    /** The displayed length of a lock's owner. {@code lua/read-owner.lua} repeats this value. */
    public static final int OWNER_CHARACTERS = 200;

    /** The length of a line of a command's output. */
    public static final int LINE_CHARACTERS = 8_192;
    /** The output of one run that is kept in memory. */
    public static final int OUTPUT_BYTES = 64 << 10;
    /** Finished runs whose output is kept in memory. */
    public static final int OUTPUTS = 100;

    /** The output of all runs that is waiting to be written to disk. */
    public static final int OUTPUT_BUFFER_BYTES = 16 << 20;

    /** Files of stored runs and their output. */
    public static final int OUTPUT_FILES = 20_000;

    /** The part of a run's full output that one response contains. */
    public static final int OUTPUT_CHUNK_BYTES = 256 << 10;

    public static final int CONFIGURATION_BYTES = 1 << 20;
    /** The maps that one YAML map merges with {@code <<}, directly or through others. */
    public static final int MERGED_MAPS = YamlValues.MAX_MERGED_MAPS;
    /** The errors of a configuration that are listed. Suggesting a correction is slow if there are many jobs. */
    public static final int LISTED_ERRORS = 100;
    /** The size of a file that another user may have written, or of a response from Magento or PHP. */
    public static final int FILE_BYTES = UntrustedFile.MAX_BYTES;
    /** The time for PHP to evaluate a file such as {@code env.php}. */
    public static final Duration PHP_TIME = Duration.ofSeconds(5);
    /** The time for Magento to list its indexers. A cold start takes seconds, and longer on a busy machine. */
    public static final Duration MAGENTO_TIME = Duration.ofSeconds(30);

    private Limits() {}
}
