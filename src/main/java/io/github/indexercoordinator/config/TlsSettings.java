package io.github.indexercoordinator.config;

/**
 * The TLS settings of a store connection.
 *
 * @param ca a PEM file, or a shop's directory, of certificates to trust; empty for those of the system and the JVM
 * @param certificate a PEM file with the client certificate; empty for none
 * @param key the file with the client certificate's private key
 * @param verifyHost whether the server's certificate must match its host name
 * @param ciphers a shop's cipher list in OpenSSL's syntax; empty for the JVM's ciphers
 */
public record TlsSettings(String ca, String certificate, String key, boolean verifyHost, String ciphers) {
    /** The defaults. */
    public static final TlsSettings STANDARD = new TlsSettings("", "", "", true);

    /**
     * Settings with the JVM's ciphers.
     *
     * @param ca the certificates to trust
     * @param certificate the client certificate
     * @param key its private key
     * @param verifyHost whether the server's certificate must match its host name
     */
    public TlsSettings(String ca, String certificate, String key, boolean verifyHost) {
        this(ca, certificate, key, verifyHost, "");
    }

    /** Whether a CA, certificate or key file is configured. */
    boolean hasFiles() {
        return !(ca + certificate + key).isEmpty();
    }
}
