package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.FileContent.Unreadable;
import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.config.yaml.RawValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Resolves and checks the files that the configuration names. A relative path is resolved against the directory of the
 * configuration file.
 */
record NamedFiles(Values values, Path folder) {
    /**
     * Returns the absolute path of the file that the key names, or the empty string if it names none. Reports a fault
     * if the file is not readable.
     */
    String path(Key<String> key) {
        return path(key, values.get(key));
    }

    /** Like {@link #path(Key)}, for a path that is only part of the key's value. */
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

    /** Reads the TLS settings of a connection, and checks their files. */
    TlsSettings tls(Key<String> ca, Key<String> certificate, Key<String> key, Key<Boolean> verifyHost) {
        TlsSettings tls = new TlsSettings(path(ca), path(certificate), path(key), values.get(verifyHost));
        checkKeyPair(tls, certificate, key);
        return tls;
    }

    void checkKeyPair(TlsSettings tls, Key<String> certificate, Key<String> key) {
        if (tls.certificate().isEmpty() != tls.key().isEmpty()) {
            values.fault((tls.key().isEmpty() ? certificate : key).path(), "set both certificate and key, or neither");
        }
    }

    /**
     * Reads a secret that is given directly or in a separate file. If both keys are set, one from an environment
     * variable overrides one from the configuration file; any other combination is a fault.
     */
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
                secret = new Secret(trimmed); // A token cannot contain spaces, so surrounding ones are removed.
            } else if (!trimmed.equals(secret.value()) || trimmed.contains("\n")) {
                values.warn(
                        inFile.path(),
                        path + " has several lines or surrounding spaces, which count as part of the password");
            }
            var unused = inPlace.type().read(new RawValue.Scalar(values.place(inFile.path()), secret.value()));
            return secret;
        } catch (Unreadable | InvalidValueException e) {
            values.fault(inFile.path(), describe(inFile, values.get(inFile), path, e));
            return Secret.NONE;
        }
    }

    /**
     * Describes why a file cannot be used. The name of a missing file is withheld if it could be the secret that
     * belongs in the file.
     */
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
