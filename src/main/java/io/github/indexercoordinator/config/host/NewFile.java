package io.github.indexercoordinator.config.host;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.UUID;

/** Writes a file under a temporary name, so that no reader sees it incomplete under its final name. */
public final class NewFile {
    private NewFile() {}

    /**
     * Writes a temporary file that only its owner can read, and returns its path. The caller then moves or links it to
     * the final path. The file is created and written with a single open, so that no other user can replace it with a
     * symbolic link in between.
     *
     * @param target the final path; the temporary file is created in the same directory
     */
    public static Path write(Path target, String text) throws IOException {
        Path temporary = target.resolveSibling(target.getFileName() + "-" + UUID.randomUUID() + ".new");
        ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        try (SeekableByteChannel file = Files.newByteChannel(
                temporary,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        } catch (IOException e) {
            Files.deleteIfExists(temporary); // On a full disk, the file may have been created but not written.
            throw e;
        }
        return temporary;
    }
}
