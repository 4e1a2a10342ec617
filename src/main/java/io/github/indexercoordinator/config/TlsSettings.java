package io.github.indexercoordinator.config;

/**
 * The TLS settings of a store connection.
 *
 * @param ca a PEM file of certificates to trust; empty for those of the system and the JVM
 * @param certificate a PEM file with the client certificate; empty for none
 * @param key the file with the client certificate's private key
 * @param verifyHost whether the server's certificate must match its host name
 */
public record TlsSettings(String ca, String certificate, String key, boolean verifyHost) {
    /** The defaults. */
    public static final TlsSettings STANDARD = new TlsSettings("", "", "", true);

    /** Whether a CA, certificate or key file is configured. */
    boolean hasFiles() {
        return !(ca + certificate + key).isEmpty();
    }
}
