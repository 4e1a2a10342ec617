package io.github.indexercoordinator.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs {@code scripts/indexer-coordinator} with the built jar, as a user would. */
public final class CommandScript {
    private static final Path SCRIPT = Path.of("scripts", "indexer-coordinator").toAbsolutePath();
    private static final long LIMIT_SECONDS = 60;

    private final Path directory;
    private final Path cache;

    /**
     * Prepares calls of the script from the given working directory.
     *
     * @param cache the user's cache directory ({@code XDG_CACHE_HOME})
     */
    public CommandScript(Path directory, Path cache) {
        this.directory = directory;
        this.cache = cache;
    }

    /** The exit code and output of one call. */
    public record Answer(int exitCode, String out, String err) {}

    /** Runs the script and waits for it to exit. */
    public Answer call(String... arguments) throws IOException, InterruptedException {
        return call(Duration.ofSeconds(LIMIT_SECONDS), arguments);
    }

    /** Runs the script and waits at most {@code limit} for it to exit. */
    public Answer call(Duration limit, String... arguments) throws IOException, InterruptedException {
        Path out = Files.createTempFile(directory, "out", ".txt");
        Path err = Files.createTempFile(directory, "err", ".txt");
        Process process = start(out, err, arguments);
        if (!process.waitFor(limit.toSeconds(), TimeUnit.SECONDS)) {
            process.destroyForcibly().onExit().join();
            throw new AssertionError("no end of " + List.of(arguments));
        }
        return new Answer(process.exitValue(), read(out), read(err));
    }

    /** Starts the script with its output redirected to files. */
    public Process start(Path out, Path err, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(SCRIPT.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("XDG_CACHE_HOME", cache.toString());
        builder.environment().put("XDG_STATE_HOME", directory.resolve("state").toString());
        return builder.start();
    }

    /** The class data sharing archives in the script's cache. Empty while one is being created. */
    public List<Path> archives() throws IOException {
        Path folder = cache.resolve("indexer-coordinator");
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            List<Path> all = files.toList();
            return all.stream().allMatch(Files::isRegularFile) ? all : List.of();
        }
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.UTF_8);
    }
}
