package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.FileContent.Unreadable;
import io.github.indexercoordinator.config.yaml.Given;
import io.github.indexercoordinator.config.yaml.UnfitException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Files that the configuration names. A relative path starts at the folder of the configuration file. */
record NamedFiles(Values values, Path folder) {
    /** The absolute path, which must be of a readable file; empty if the key is. */
    String path(Key<String> key) {
        return path(key, values.get(key));
    }

    /** The same for a path that is only a part of the key's value. */
    String path(Key<?> key, String given) {
        if (given.isEmpty()) {
            return "";
        }
        Path path = folder.resolve(given);
        try {
            FileAccess.to(path)
                    .call(() -> Files.isRegularFile(path) && Files.isReadable(path)
                            ? Optional.<Unreadable>empty()
                            : Optional.of(Unreadable.of(path)))
                    .ifPresent(cause -> values.fault(key.path(), describe(key, given, path, cause)));
        } catch (FileAccess.NoResponseException hung) {
            values.fault(key.path(), String.valueOf(hung.getMessage()));
        }
        return path.toString();
    }

    /** The files for a connection. */
    TlsSettings tls(Key<String> ca, Key<String> certificate, Key<String> key, Key<Boolean> verifyHost) {
        TlsSettings tls = new TlsSettings(path(ca), path(certificate), path(key), values.get(verifyHost));
        if (tls.certificate().isEmpty() != tls.key().isEmpty()) {
            values.fault((tls.key().isEmpty() ? certificate : key).path(), "set both certificate and key, or neither");
        }
        return tls;
    }

    /** A secret written in its place or in a file of its own. The environment is stronger than the file. */
    Secret secret(Key<String> inPlace, Key<String> inFile) {
        String written = values.get(inPlace);
        String file = values.get(inFile);
        if (written.isEmpty() || file.isEmpty()) {
            return file.isEmpty() ? new Secret(written) : fromFile(inPlace, inFile, folder.resolve(file));
        }
        boolean writtenInVariable = values.place(inPlace.path()).isVariable();
        if (writtenInVariable == values.place(inFile.path()).isVariable()) {
            values.fault(inFile.path(), inPlace.path() + " is also set; remove one of them");
            return Secret.NONE;
        }
        return writtenInVariable ? new Secret(written) : fromFile(inPlace, inFile, folder.resolve(file));
    }

    private Secret fromFile(Key<String> inPlace, Key<String> inFile, Path path) {
        try {
            Secret secret = new Secret(path);
            String trimmed = secret.value().strip();
            if (inPlace.equals(Schema.HTTP_TOKEN)) {
                secret = new Secret(trimmed); // A token cannot contain spaces.
            } else if (!trimmed.equals(secret.value()) || trimmed.contains("\n")) {
                values.warn(
                        inFile.path(),
                        path + " has several lines or surrounding spaces, which count as part of the password");
            }
            var unused = inPlace.type().read(new Given.Scalar(values.place(inFile.path()), secret.value()));
            return secret;
        } catch (Unreadable | UnfitException e) {
            values.fault(inFile.path(), describe(inFile, values.get(inFile), path, e));
            return Secret.NONE;
        }
    }

    /** The name of a missing file is withheld if it could be the secret that belongs in the file. */
    private String describe(Key<?> key, String given, Path path, Exception cause) {
        try {
            return FileAccess.to(path).call(() -> mayBeSecret(key, given, path))
                    ? "the file does not exist; write its path, not its contents"
                    : String.valueOf(cause.getMessage());
        } catch (FileAccess.NoResponseException hung) {
            return String.valueOf(hung.getMessage());
        }
    }

    private static boolean mayBeSecret(Key<?> key, String given, Path path) {
        boolean clearlyAPath = given.lastIndexOf('/') > 0 && Files.isDirectory(path.resolveSibling(""));
        boolean maybeSecret = (SecretFiles.KEYS.contains(key) && !clearlyAPath)
                || !Redactor.excerpt(given).equals(given);
        return maybeSecret && !Files.exists(path);
    }
}
