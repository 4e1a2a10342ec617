package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.OperatorGroup;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.NewFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/**
 * A copy of the generated HTTP token next to the local socket, for the {@link OperatorGroup}. The group's members
 * cannot enter the node's state directory, and need the token to read output without Redis. The methods block.
 */
public final class OperatorToken {
    private static final int MAX_BYTES = 1024;

    private OperatorToken() {}

    /** Writes the copy if the installation has the group and no configured token. Otherwise removes an old copy. */
    public static void publish(Configuration configuration, Secret token) throws IOException {
        Optional<Path> file = file(configuration);
        if (file.isPresent()) {
            Optional<GroupPrincipal> readers = OperatorGroup.of(configuration)
                    .filter(group -> !configuration.http().token().present());
            var unused = FileAccess.to(file.get())
                    .call(() -> readers.isPresent()
                            ? write(file.get(), token, readers.get())
                            : Files.deleteIfExists(file.get()));
        }
    }

    private static Path write(Path file, Secret token, GroupPrincipal readers) throws IOException {
        Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
        Path draft = NewFile.write(file, token.value() + "\n");
        try {
            PosixFileAttributeView attributes = Files.getFileAttributeView(draft, PosixFileAttributeView.class);
            attributes.setGroup(readers);
            attributes.setPermissions(PosixFilePermissions.fromString("rw-r-----"));
            return Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** The local node's token, or {@link Secret#NONE} if this user cannot read a copy. */
    public static Secret read(Configuration configuration) {
        // Links are not followed. The token is sent to the node, so the node's user could otherwise obtain any of the
        // caller's files by linking to it.
        Optional<Path> file = file(configuration).filter(path -> Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS));
        if (file.isEmpty()) {
            return Secret.NONE;
        }
        try (InputStream in = Files.newInputStream(file.get(), LinkOption.NOFOLLOW_LINKS)) {
            return new Secret(new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8).strip());
        } catch (IOException denied) {
            return Secret.NONE;
        }
    }

    private static Optional<Path> file(Configuration configuration) {
        return configuration.door().map(door -> Path.of(door.socket() + "-token"));
    }
}
