package io.github.indexercoordinator.config.host;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Reads the current contents of a small file that the configuration names. Nothing is cached, because passwords and
 * certificates can be replaced while a node runs.
 */
public final class FileContent {
    private static final int LONGEST = 1024 * 1024;

    private FileContent() {}

    /** A file cannot be read or has unusable contents. The message is a sentence that names the file. */
    public static final class Unreadable extends IOException {
        private static final long serialVersionUID = 1L;

        private boolean denied;

        public Unreadable(Path file, String why) {
            super(file + " " + why);
        }

        private Unreadable(FileAccess.NoResponseException hung) {
            super(hung.getMessage());
        }

        /** Whether {@link #read} failed because permission was denied. */
        public boolean isDenied() {
            return denied;
        }

        public static Unreadable of(Path file) {
            return new Unreadable(file, reason(file));
        }
    }

    /** Why a file cannot be read, as the end of a sentence. */
    public static String reason(Path file) {
        if (Files.isDirectory(file)) {
            return "is a directory, not a file";
        }
        return Files.exists(file) || isDenied(file) ? "cannot be read by this user" : "does not exist";
    }

    /** Whether this user cannot enter a directory above the file, and so cannot tell if the file exists. */
    public static boolean isDenied(Path file) {
        try {
            Files.readAttributes(file, BasicFileAttributes.class);
            return false;
        } catch (IOException failure) {
            return failure instanceof AccessDeniedException;
        }
    }

    /** Whether this user lacks the permission to enter the directory or one of its parents. */
    public static boolean cannotEnter(Path directory) {
        return isDenied(directory.resolve("."));
    }

    /** Reads the whole file, and fails if it is larger than 1 MiB. Blocks for at most {@link FileAccess#LIMIT}. */
    public static byte[] read(Path file) throws Unreadable {
        try {
            return FileAccess.to(file).call(() -> readNow(file));
        } catch (FileAccess.NoResponseException hung) {
            throw new Unreadable(hung);
        }
    }

    /**
     * Reads a regular file of at most 1 MiB. Empty for anything else, such as a pipe, or if it is unreadable. The caller
     * must limit the time.
     */
    public static Optional<byte[]> ifRegular(Path file) {
        try {
            return Files.isRegularFile(file) ? Optional.of(readNow(file)) : Optional.empty();
        } catch (Unreadable unreadable) {
            return Optional.empty();
        }
    }

    private static byte[] readNow(Path file) throws Unreadable {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(LONGEST + 1);
        } catch (IOException e) {
            Unreadable unreadable = Unreadable.of(file);
            unreadable.denied = e instanceof AccessDeniedException;
            throw unreadable;
        }
        if (bytes.length > LONGEST) {
            throw new Unreadable(file, "is larger than 1 MiB");
        }
        return bytes;
    }

    /** Like {@link #decode}, but with replacement characters for invalid bytes. */
    public static String decodeLeniently(byte[] bytes) {
        try (UnicodeReader reader = new UnicodeReader(new ByteArrayInputStream(bytes))) {
            // The reader has no lenient mode, so it only supplies the encoding. An empty read makes it read the mark.
            var unused = reader.read(new char[0]);
            return new String(bytes, reader.getEncoding()).replaceFirst("^\\x{FEFF}", "");
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /**
     * Decodes UTF-8, or UTF-16 with a byte order mark as Windows tools write it. The mark is dropped.
     *
     * @throws IOException if the bytes are not valid in that encoding
     */
    public static String decode(byte[] bytes) throws IOException {
        StringWriter text = new StringWriter();
        new UnicodeReader(new ByteArrayInputStream(bytes)).transferTo(text);
        return text.toString();
    }
}
