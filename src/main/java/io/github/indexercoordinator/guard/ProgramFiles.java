package io.github.indexercoordinator.guard;

import io.github.indexercoordinator.config.host.FileAccess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds programs as a shell does, and recognizes scripts that cannot be started. Reads the file system. */
public final class ProgramFiles {
    /** What the C library searches when {@code PATH} is not set. */
    public static final String DEFAULT_PATH = "/bin:/usr/bin";

    private static final int LONGEST_INTERPRETER_LINE = 256;

    private ProgramFiles() {}

    /** The file that a command's first word names. Relative names and PATH entries start at the directory. */
    public static Optional<Path> find(String program, String searchPath, Path directory) {
        if (program.contains("/")) {
            return file(directory, program);
        }
        return Stream.of(searchPath.split(":", -1))
                .flatMap(entry -> file(directory, entry, program).stream())
                .filter(Files::isExecutable)
                .findFirst();
    }

    private static Optional<Path> file(Path directory, String first, String... more) {
        try {
            return Optional.of(directory.resolve(Path.of(first, more))).filter(Files::isRegularFile);
        } catch (InvalidPathException noSuchFile) {
            return Optional.empty();
        }
    }

    /** Whether the file is a script whose interpreter line ends in CRLF, which the kernel reads as part of a name. */
    public static boolean hasWindowsLineEndings(Path file) {
        return firstBytes(file).matches("(?s)#![^\n]*\r\n.*");
    }

    /** The start of a file, long enough for an interpreter line; empty if the file is unreadable. */
    static String firstBytes(Path file) {
        try (InputStream content = Files.newInputStream(file)) {
            return new String(content.readNBytes(LONGEST_INTERPRETER_LINE), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            return "";
        }
    }

    /** Limits the time to find and read a program, and names the places that may hang. */
    public static FileAccess accessTo(String program, String searchPath, Path directory) {
        if (program.contains("/")) {
            return FileAccess.to(program.startsWith("/") ? program : directory + "/" + program);
        }
        return FileAccess.to("the program " + program + " or a directory of its PATH (" + searchPath + ")");
    }
}
