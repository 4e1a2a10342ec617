package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.FileContent;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The path and text of a configuration file.
 *
 * @param path absolute
 * @param operators the {@link OperatorGroup}, if the file belongs to it
 */
record ConfigurationFile(Path path, String text, Optional<GroupPrincipal> operators) {
    private static final String NAME = "coordinator.yaml";
    static final Path RELATIVE = Path.of("conf", NAME);

    ConfigurationFile(Path path, String text) {
        this(path, text, Optional.empty());
    }

    /**
     * Reads the file that the user names, or else the one in {@code COORDINATOR_CONFIG}, or else the first that exists
     * in the default locations ({@code elsewhere}). The working directory is not searched, because a user with write
     * access to it could then control the commands that other users run there.
     */
    static ConfigurationFile find(
            @Nullable Path named, Map<String, String> environment, Path workingDirectory, List<Path> elsewhere)
            throws ConfigurationException {
        if (named != null) {
            return readMain(workingDirectory.resolve(named));
        }
        String variable = environment.getOrDefault(Variables.FILE, "");
        return readMain(variable.isEmpty() ? search(elsewhere, workingDirectory) : workingDirectory.resolve(variable));
    }

    /** Reads the main file. Reading from a pipe has no timeout, because its writer may be waiting for a passphrase. */
    private static ConfigurationFile readMain(Path path) throws ConfigurationException {
        return withinLimit(path, () -> Files.isRegularFile(path)) ? withinLimit(path, () -> read(path)) : read(path);
    }

    /**
     * Runs a file operation with a timeout. The whole load fails if the file system of the path or glob does not
     * respond.
     */
    static <T> T withinLimit(Object path, FileAccess.Work<T, ConfigurationException> work)
            throws ConfigurationException {
        try {
            return FileAccess.to(path).call(work);
        } catch (FileAccess.NoResponseException hung) {
            ConfigurationException fault = fault(String.valueOf(hung.getMessage()));
            fault.initCause(hung);
            throw fault;
        }
    }

    /**
     * Reads an included file. Unlike the main file, it must not be a pipe, because a glob could match one by accident
     * and block the load.
     */
    static ConfigurationFile readIncluded(Path path) throws ConfigurationException {
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            throw fault(path + ": is not a regular file; change include so that it matches only files");
        }
        return read(path);
    }

    /** The directory against which relative paths are resolved. */
    Path folder() {
        Path folder = path.toAbsolutePath().getParent();
        return folder == null ? path : folder;
    }

    int bytes() {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static Path search(List<Path> places, Path workingDirectory) throws ConfigurationException {
        return places.stream()
                .filter(Files::exists)
                .findFirst()
                .or(() -> places.stream()
                        .filter(ConfigurationFile::isInForbiddenDirectory)
                        .findFirst())
                .orElseThrow(() -> notFoundError(places, workingDirectory));
    }

    private static boolean isInForbiddenDirectory(Path file) {
        Path directory = file.resolveSibling("");
        return Files.isDirectory(directory) && !Files.isExecutable(directory);
    }

    private static ConfigurationException notFoundError(List<Path> places, Path workingDirectory) {
        if (Files.isRegularFile(workingDirectory.resolve(NAME))) {
            return fault("no configuration file was given; to use the one in this directory, pass -c " + NAME);
        }
        return fault("no configuration file; pass -c FILE, set $" + Variables.FILE + ", or create one of "
                + places.stream().map(Path::toString).collect(Collectors.joining(", ")));
    }

    private static ConfigurationFile read(Path path) throws ConfigurationException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(Limits.CONFIGURATION_BYTES + 1);
            if (bytes.length > Limits.CONFIGURATION_BYTES) {
                throw fault(path + ": is larger than 1 MiB; is it a configuration file?");
            }
            return new ConfigurationFile(path, decode(path, bytes), OperatorGroup.owning(path));
        } catch (AccessDeniedException e) {
            throw fault(path + ": cannot be read by this user" + accessAdvice(path));
        } catch (IOException e) {
            throw fault(path + ": " + FileContent.reason(path));
        }
    }

    private static String decode(Path path, byte[] bytes) throws ConfigurationException {
        try {
            return FileContent.decode(bytes);
        } catch (IOException undecodable) {
            long validLines = FileContent.decodeLeniently(bytes)
                    .lines()
                    .takeWhile(line -> line.indexOf(0xFFFD) < 0)
                    .count();
            throw fault(path + ":" + (validLines + 1) + ": is not valid UTF-8; save the file as UTF-8");
        }
    }

    /**
     * Returns advice on how to get access to the file. If a parent directory is inaccessible, the advice is about that
     * directory.
     */
    private static String accessAdvice(Path path) {
        try {
            PosixFileAttributes file = Files.readAttributes(path, PosixFileAttributes.class);
            String group = file.group().getName();
            if (!file.permissions().contains(PosixFilePermission.GROUP_READ) || group.equals("root")) {
                return "; run this command as " + file.owner().getName() + ", or let the operators' group read "
                        + path.getFileName();
            }
            return group.equals(OperatorGroup.NAME)
                    ? "; add this user to the group " + group + ", and log in again"
                    : "; run this command as a member of the group " + group;
        } catch (UnsupportedOperationException notPosix) {
            return "";
        } catch (IOException hidden) {
            Path parent = path.getParent();
            return parent == null ? "" : accessAdvice(parent);
        }
    }

    private static ConfigurationException fault(String text) {
        return new ConfigurationException(List.of(text));
    }
}
