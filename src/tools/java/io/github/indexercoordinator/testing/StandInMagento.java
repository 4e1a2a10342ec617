package io.github.indexercoordinator.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The copy of a {@link StandInShop}'s code on one server. */
public final class StandInMagento {
    private static final long LIMIT_SECONDS = 60;

    private final Path root;

    StandInMagento(Path root) {
        this.root = root;
    }

    /** The directory that serves as Magento's root. */
    public Path root() {
        return root;
    }

    /** Sets the faults of an indexer's next builds, one for each build, in order. */
    public void misbehave(String indexer, String... behaviours) throws IOException {
        Path folder = Files.createDirectories(root.resolve("var/standin").resolve(indexer));
        for (int build = 0; build < behaviours.length; build++) {
            Files.createFile(folder.resolve(String.format(Locale.ROOT, "%03d.%s", build, behaviours[build])));
        }
    }

    /** Sets how long each further build takes. */
    public void setBuildSeconds(double seconds) throws IOException {
        Files.writeString(root.resolve("var/standin/pace"), seconds + "\n");
    }

    /** Starts {@code bin/magento}. */
    public Call start(String... arguments) throws IOException {
        return startHeldAt(List.of(), arguments);
    }

    /** Starts {@code bin/magento}, which waits at each of the given steps until {@link Call#resume} is called. */
    public Call startHeldAt(List<String> heldAt, String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(root.resolve("bin/magento").toString()));
        command.addAll(List.of(arguments));
        Path steps = Files.createTempDirectory(root.resolve("var"), "steps");
        for (String step : heldAt) {
            Files.createFile(steps.resolve("hold-" + step));
        }
        Path outputFile = steps.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(outputFile.toFile());
        builder.environment().putAll(Map.of("STANDIN_STEPS", steps.toString()));
        return new Call(builder.start(), steps);
    }

    /** A call of {@code bin/magento}. */
    public static final class Call {
        private final Process process;
        private final Path steps;

        private Call(Process process, Path steps) {
            this.process = process;
            this.steps = steps;
        }

        /** Lets the process continue past a step. */
        public void resume(String step) throws IOException {
            Files.delete(steps.resolve("hold-" + step));
        }

        /** Waits until the process has reached a step. */
        public void awaitStep(String step) throws Exception {
            Eventually.eventually("it comes to " + step, () -> Files.exists(steps.resolve(step)));
        }

        /** Waits for the process to exit, and returns its exit code. */
        public int exitCode() throws Exception {
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                throw new AssertionError("it still runs; it said:\n" + output());
            }
            return process.exitValue();
        }

        /** The process's output so far. */
        public String output() {
            try {
                return Files.readString(steps.resolve("output"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
