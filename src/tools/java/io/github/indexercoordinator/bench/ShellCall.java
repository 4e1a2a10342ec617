package io.github.indexercoordinator.bench;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/** The cost of one command, including its child processes. */
record ShellCall(double elapsedMillis, double cpuMillis) {
    /**
     * Runs the command with this JVM's Java and, as under cron, almost no variables. The command must exit 0 and print
     * nothing to standard error.
     */
    @CanIgnoreReturnValue
    static ShellCall run(Path home, String command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", "time " + command + " >/dev/null");
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("HOME", home.toString());
        environment.put("PATH", System.getProperty("java.home") + "/bin:" + System.getenv("PATH"));
        environment.put("TIMEFORMAT", "%R %U %S");
        Process shell = builder.directory(home.toFile()).start();
        String errors = new String(shell.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        String[] seconds = errors.strip().split(" ", -1);
        if (shell.waitFor() != 0 || seconds.length != 3) {
            throw new IOException(command + " exited with " + shell.exitValue() + ": " + errors);
        }
        return new ShellCall(millis(seconds[0]), millis(seconds[1]) + millis(seconds[2]));
    }

    private static double millis(String seconds) {
        return 1000 * Double.parseDouble(seconds);
    }
}
