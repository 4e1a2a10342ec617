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

/** Writes files that are complete before anybody sees them under their name. */
public final class NewFile {
    private NewFile() {}

    /**
     * Writes a draft that only its owner may read, to be moved or linked to its place. It is made and written through one opening, so that
     * nobody can put a link in its place in between.
     *
     * @param place beside which it lies
     */
    public static Path write(Path place, String text) throws IOException {
        Path draft = place.resolveSibling(place.getFileName() + "-" + UUID.randomUUID() + ".new");
        ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        try (SeekableByteChannel file = Files.newByteChannel(
                draft,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        } catch (IOException e) {
            Files.deleteIfExists(draft); // a full disk takes names, but nothing in them
            throw e;
        }
        return draft;
    }
}
