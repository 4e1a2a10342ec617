package io.github.indexercoordinator.cli.exec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.github.indexercoordinator.indexer.CommandEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the runs that have started this process. Its own environment names at most the innermost one, because each
 * {@code exec} replaces the variables. The launcher's socket client searches in the same way.
 */
public final class CallingRuns {
    private static final String PREFIX = CommandEnvironment.RUN_ID + "=";

    private CallingRuns() {}

    /** The run ids in this environment and in those of this process's ancestors. Some of the runs may have ended. */
    public static Set<String> of(Map<String, String> environment) {
        Stream<String> ofAncestors = Stream.iterate(
                        ProcessHandle.current().parent(),
                        Optional::isPresent,
                        process -> process.flatMap(ProcessHandle::parent))
                .flatMap(Optional::stream)
                .flatMap(CallingRuns::runOf);
        return Stream.concat(Stream.ofNullable(environment.get(CommandEnvironment.RUN_ID)), ofAncestors)
                .collect(Collectors.toSet());
    }

    private static Stream<String> runOf(ProcessHandle process) {
        try {
            String variables = Files.readString(Path.of("/proc", Long.toString(process.pid()), "environ"), ISO_8859_1);
            return Stream.of(variables.split("\0"))
                    .filter(variable -> variable.startsWith(PREFIX))
                    .map(variable -> variable.substring(PREFIX.length()));
        } catch (IOException exitedOrOfAnotherUser) {
            return Stream.empty();
        }
    }
}
