package io.github.indexercoordinator.guard;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds processes on this host through {@code /proc}. */
final class HostProcesses {
    private HostProcesses() {}

    /** Returns the live processes that have the run's id in their environment. */
    static List<Long> marked(String runId) {
        return having("environ", "\0INDEXER_RUN_ID=" + runId + "\0");
    }

    /** Returns the process id of the run's guard, or 0 if there is none. */
    static long guardOf(String runId) {
        List<Long> guards = having("cmdline", "\0indexer-guard\0" + runId + "\0");
        // The guard's subshells have the same command line.
        return guards.stream()
                .filter(pid -> ProcessHandle.of(pid)
                        .flatMap(ProcessHandle::parent)
                        .filter(parent -> !guards.contains(parent.pid()))
                        .isPresent())
                .findFirst()
                .orElse(0L);
    }

    static boolean isSuspended(long process) {
        return read(Path.of("/proc/" + process + "/stat")).matches("(?s).*\\) T .*");
    }

    /** Returns the live processes whose command line contains the argument. */
    static List<Long> withArgument(String argument) {
        return having("cmdline", "\0" + argument + "\0");
    }

    private static List<Long> having(String file, String text) {
        try (Stream<Path> all = Files.list(Path.of("/proc"))) {
            return all.filter(path -> path.getFileName().toString().matches("\\d+"))
                    .filter(path -> ("\0" + read(path.resolve(file))).contains(text))
                    .filter(path -> !read(path.resolve("stat")).matches("(?s).*\\) [ZX] .*"))
                    .map(path -> Long.parseLong(path.getFileName().toString()))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Path path) {
        try {
            return Files.readString(path, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
