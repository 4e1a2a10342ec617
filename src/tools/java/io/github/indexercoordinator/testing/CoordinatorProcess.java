package io.github.indexercoordinator.testing;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the whole program in a separate JVM, as a user would. */
public final class CoordinatorProcess implements AutoCloseable {
    private static final long LIMIT_SECONDS = 60;

    private final Process process;
    private final Path out;
    private final Path err;

    private CoordinatorProcess(Path directory, Consumer<ProcessBuilder> setup, List<String> arguments)
            throws IOException {
        out = Files.createTempFile(directory, "out", ".txt");
        err = Files.createTempFile(directory, "err", ".txt");
        List<String> command = new ArrayList<>(Signal.RESET_ALL);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx128m"));
        command.addAll(ClassArchive.options());
        command.addAll(List.of("-cp", classPath(), "io.github.indexercoordinator.Main"));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment()
                .put(
                        "XDG_STATE_HOME",
                        directory.toAbsolutePath().resolve("state").toString());
        setup.accept(builder);
        process = builder.directory(directory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
    }

    // Class path entries may be relative to this process's working directory, so make them absolute.
    private static String classPath() {
        String first = ClassArchive.isUsed() ? ClassArchive.JAR + File.pathSeparator : "";
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator, first, ""));
    }

    /** Starts the program in a directory, which must exist until the process has exited. */
    public static CoordinatorProcess start(Path directory, String... arguments) throws IOException {
        return start(directory, builder -> {}, arguments);
    }

    /** Starts the program after {@code setup} has adjusted the environment or the command line. */
    public static CoordinatorProcess start(Path directory, Consumer<ProcessBuilder> setup, String... arguments)
            throws IOException {
        return new CoordinatorProcess(directory, setup, List.of(arguments));
    }

    /** Writes to the program's standard input, and then closes it. */
    public void type(String input) throws IOException {
        process.outputWriter().append(input).close();
    }

    /** Sends a signal, such as {@code INT}. */
    public void signal(String name) {
        Signal.send(name, process.pid());
    }

    public long pid() {
        return process.pid();
    }

    /** Waits for the program to exit, and returns its exit code. */
    public int exitCode() throws InterruptedException {
        if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError("it still runs; it said:\n" + out() + err());
        }
        return process.exitValue();
    }

    /** The program's standard output so far. */
    public String out() {
        return read(out);
    }

    /** The program's standard error so far. */
    public String err() {
        return read(err);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
