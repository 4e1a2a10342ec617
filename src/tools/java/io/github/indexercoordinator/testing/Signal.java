package io.github.indexercoordinator.testing;

import java.io.IOException;
import java.util.List;

/** Sends signals to processes with {@code kill}. */
public final class Signal {
    /**
     * The command prefix that resets ignored signals, for a program that must receive them. A build ignores HUP under
     * {@code nohup}, and INT as a background job of a script. Its child processes inherit this, and a JVM cannot handle
     * an ignored signal.
     */
    public static final List<String> RESET_ALL = findResetCommand();

    private Signal() {}

    /**
     * BusyBox and coreutils before 8.31 lack {@code env --default-signal}. A shell cannot reset a signal that it
     * inherits as ignored.
     */
    private static List<String> findResetCommand() {
        if (HostPrograms.succeeds("env", "--default-signal", "true")) {
            return List.of("env", "--default-signal");
        }
        if (HostPrograms.succeeds("perl", "-e", "1")) {
            return List.of(
                    "perl", "-e", "$SIG{$_} = 'DEFAULT' for qw(HUP INT QUIT PIPE TERM); exec {$ARGV[0]} @ARGV; die $!");
        }
        return List.of();
    }

    /**
     * Sends a signal to a process.
     *
     * @param name the signal's name, such as {@code STOP}
     * @throws AssertionError if there is no such process
     */
    public static void send(String name, long process) {
        if (process == 0) {
            // To kill(1), 0 means the caller's whole process group, which includes the build.
            throw new AssertionError("no process for signal " + name);
        }
        try {
            // Use Bash's built-in kill. The kill program is part of procps, which slim containers lack.
            int code = new ProcessBuilder(
                            "bash", "-c", "kill -s \"$1\" -- \"$2\"", "kill", name, Long.toString(process))
                    .inheritIO()
                    .start()
                    .waitFor();
            if (code != 0) {
                throw new AssertionError("no signal " + name + " for process " + process);
            }
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
