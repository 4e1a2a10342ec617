package io.github.indexercoordinator.testing;

import java.io.IOException;

/** Checks which programs this host can run. */
public final class HostPrograms {
    private HostPrograms() {}

    /** Whether the command can be started and exits 0. Its output is discarded. */
    public static boolean succeeds(String... command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return process.onExit().join().exitValue() == 0;
        } catch (IOException missing) {
            return false;
        }
    }
}
