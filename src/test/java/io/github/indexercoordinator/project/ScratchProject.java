package io.github.indexercoordinator.project;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** A directory in which a test runs the project's scripts on files of its own. */
record ScratchProject(Path root) {
    /**
     * The result of a shell command.
     *
     * @param output standard output and standard error
     */
    record Result(int exitCode, String output) {}

    void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    void writeProgram(String file, String text) throws IOException {
        write(file, text);
        assertThat(root.resolve(file).toFile().setExecutable(true)).isTrue();
    }

    void copyScript(String file) throws IOException {
        writeProgram(file, Files.readString(Path.of(file)));
    }

    /**
     * Runs a line in Bash with only {@code PATH} set. Programs in the project's {@code bin} directory take precedence.
     */
    Result shell(String line) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder("bash", "-ec", line).directory(root.toFile()).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("PATH", root.resolve("bin") + ":" + System.getenv("PATH"));
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }

    /** Runs a line in Bash, asserts that it succeeds, and returns its output. */
    @CanIgnoreReturnValue
    String output(String line) throws Exception {
        Result result = shell(line);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }
}
