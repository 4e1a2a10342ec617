package io.github.indexercoordinator.cli.client;

/**
 * The exit codes of the commands. Codes 64 to 78 are based on BSD's {@code sysexits.h}, and 124 comes from {@code
 * timeout}.
 */
public enum ExitCode {
    DONE(0),
    RUN_FAILED(1),
    USAGE(64),
    /** Only a part of the requested output was printed, or an imported crontab has an invalid line. */
    PARTIAL(65),
    UNAVAILABLE(69),
    INTERNAL(70),
    HELD(75),
    LOCK_LOST(76),
    CONFIGURATION(78),
    ELAPSED(124);

    private final int value;

    ExitCode(int value) {
        this.value = value;
    }

    /** The numeric exit code. */
    public int value() {
        return value;
    }
}
