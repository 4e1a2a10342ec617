package io.github.indexercoordinator.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SignalIT {
    private static final int KILLED_BY_HUP = 129;

    static final class Build {
        private Build() {}

        public static void main(String[] arguments) throws Exception {
            ProcessBuilder child = new ProcessBuilder("sh", "-c", "kill -s HUP $$");
            child.command().addAll(0, Signal.RESET_ALL);
            System.exit(child.start().waitFor());
        }
    }

    @Test
    void ignoredSignalsAreResetEvenIfEnvCannotDoIt(@TempDir Path folder) throws Exception {
        assumeTrue(HostPrograms.succeeds("perl", "-e", "1"), "needs Perl");
        Files.createSymbolicLink(folder.resolve("env"), Path.of("/bin/false"));
        String java = System.getProperty("java.home") + "/bin/java";
        ProcessBuilder build =
                new ProcessBuilder("nohup", java, "-cp", System.getProperty("java.class.path"), Build.class.getName());
        build.environment().put("PATH", folder + ":" + System.getenv("PATH"));

        assertThat(build.start().waitFor()).isEqualTo(KILLED_BY_HUP);
    }
}
