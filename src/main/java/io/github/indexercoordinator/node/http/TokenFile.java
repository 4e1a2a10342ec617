package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.NewFile;
import io.github.indexercoordinator.config.host.StateFolder;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.config.host.UntrustedFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The file that holds the HTTP token if none is configured. The token is generated at the first start, read by the
 * command line and never logged. Nodes of one user on one host share it. The methods block on the file system.
 */
public final class TokenFile {
    private static final Path SYSTEM = Path.of("/var/lib");
    private static final int RANDOM_BYTES = 32;
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");

    private final Path file;

    public TokenFile(Path file) {
        this.file = file;
    }

    /**
     * Returns the file {@code http-token} in the default state directory; see {@link StateFolder}.
     *
     * @param environment the process's environment variables
     * @param home the user's home directory
     */
    public static TokenFile usual(Map<String, String> environment, Path home) {
        return usual(environment, home, SYSTEM);
    }

    static TokenFile usual(Map<String, String> environment, Path home, Path system) {
        return new TokenFile(StateFolder.defaultPath(environment, home, system).resolve("http-token"));
    }

    public Path path() {
        return file;
    }

    /**
     * Returns the token, and creates it first if there is none. Nodes that start at the same time all get the same
     * token.
     *
     * @param random must be cryptographically secure
     * @throws IOException if the token can be neither read nor created, or other users can access it
     */
    public Secret readOrCreate(RandomGenerator random) throws IOException {
        try {
            return FileAccess.to(file).call(() -> readOrCreateNow(random));
        } catch (UnsupportedOperationException notPosix) {
            throw new IOException(
                    file + " cannot be kept private without a POSIX file system; set http.token", notPosix);
        }
    }

    private Secret readOrCreateNow(RandomGenerator random) throws IOException {
        if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
            create(random);
        }
        if (!ThisUser.owns(file)) {
            throw new IOException(
                    file + " belongs to another user; delete it, and the node creates a new one at startup");
        }
        return read();
    }

    /**
     * Reads the token.
     *
     * @throws IOException if the file is missing, empty, unreadable or accessible to other users
     */
    public Secret read() throws IOException {
        Set<PosixFilePermission> permissions = new HashSet<>(
                // This also rejects a symbolic link, whose mode is never owner-only. Another user may control its
                // target.
                Files.getPosixFilePermissions(file, LinkOption.NOFOLLOW_LINKS));
        permissions.removeAll(OWNER_ONLY);
        if (!permissions.isEmpty()) {
            throw new IOException(
                    file + " is accessible to other users; delete it, and the node creates a new one at startup");
        }
        Secret token = new Secret(UntrustedFile.read(file).strip());
        if (!token.present()) {
            throw new IOException(file + " is empty; delete it, and the node creates a new one at startup");
        }
        return token;
    }

    private void create(RandomGenerator random) throws IOException {
        Path directory = file.toAbsolutePath().resolveSibling("");
        Files.createDirectories(directory, attribute("rwx------"));
        if (!ThisUser.owns(directory)) {
            throw new IOException(
                    directory
                            + " belongs to another user; set http.token, or $XDG_STATE_HOME to a directory that this user owns");
        }
        Path draft = NewFile.write(file, token(random) + "\n");
        try {
            // Unlike a rename, a hard link never replaces a token that another node has just created. It also never
            // exposes a partly written file.
            Files.createLink(file, draft);
        } catch (FileAlreadyExistsException another) {
            // Another node created the token first, so use that one.
        } finally {
            Files.delete(draft);
        }
    }

    private static String token(RandomGenerator random) {
        byte[] bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static FileAttribute<Set<PosixFilePermission>> attribute(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }
}
