package io.github.indexercoordinator.config;

/**
 * The TLS settings of a store connection.
 *
 * @param ca a PEM file of certificates to trust; empty for those of the system and the JVM
 * @param certificate a PEM file with the client certificate; empty for none
 * @param key its private key
 * @param verifyHost whether the certificate must name the host
 */
public record TlsSettings(String ca, String certificate, String key, boolean verifyHost) {
    /** The defaults. */
    public static final TlsSettings STANDARD = new TlsSettings("", "", "", true);

    /** Whether any file is named. */
    boolean hasFiles() {
        return !(ca + certificate + key).isEmpty();
    }
}
