package io.github.indexercoordinator.store.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.config.host.FileContent;
import io.vertx.core.Vertx;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.TrustOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the certificates that outbound TLS trusts. A connection's own {@code ca} takes precedence, followed by an
 * explicit {@code javax.net.ssl.trustStore}. Without either, the certificates of both the JVM and the operating system
 * are trusted, because the bundled runtime lacks the host's private CAs and updates.
 */
public final class TrustedCertificates implements TrustOptions {
    private static final Logger LOG = LoggerFactory.getLogger(TrustedCertificates.class);
    private static final String TRUST_STORE = "javax.net.ssl.trustStore";
    private static final Pattern PEM = Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");
    private static final List<Path> SYSTEM_BUNDLES = List.of(
            Path.of("/etc/ssl/certs/ca-certificates.crt"), // Debian, Ubuntu, Alpine, Arch
            Path.of("/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem"), // RHEL, Fedora, Amazon Linux
            Path.of("/etc/ssl/ca-bundle.pem"), // SUSE
            Path.of("/etc/ssl/cert.pem"));

    private static volatile byte @Nullable [] retainedJvmStore;

    private final Map<String, String> environment;
    private final List<Path> bundles;

    TrustedCertificates(Map<String, String> environment, List<Path> bundles) {
        this.environment = environment;
        this.bundles = bundles;
    }

    /**
     * The trust options for a client without a {@code ca}. Vert.x loads the certificates on a worker thread when it
     * first needs them.
     */
    public static TrustOptions standard() {
        return new TrustedCertificates(System.getenv(), SYSTEM_BUNDLES);
    }

    /**
     * Trusts only the PEM file or directory {@code ca}, or the {@link #standard} certificates if {@code ca} is empty.
     *
     * @throws java.io.UncheckedIOException if the file is unreadable
     */
    public static TrustOptions of(String ca) {
        if (ca.isEmpty()) {
            return standard();
        }
        PemTrustOptions options = new PemTrustOptions();
        if (!Files.isDirectory(Path.of(ca))) {
            return options.addCertValue(ConnectionSettings.pem(ca));
        }
        // Like OpenSSL, this trusts only the entries that are named after the hash of a certificate.
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(Path.of(ca), "????????.[0-9]")) {
            for (Path entry : entries) {
                if (Files.isReadable(entry)) {
                    options.addCertValue(ConnectionSettings.pem(entry.toString()));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return options;
    }

    /** Keeps a copy of the JVM's certificates, which is used if a Java update deletes their file. Blocks. */
    public static void retainJvmStore() {
        try {
            retainedJvmStore = Files.readAllBytes(jvmStoreFile());
        } catch (IOException e) {
            LOG.debug("cannot read the JVM's certificates", e);
        }
    }

    private static Path jvmStoreFile() {
        Path preferred = Path.of(System.getProperty("java.home"), "lib", "security", "jssecacerts");
        return Files.isReadable(preferred) ? preferred : preferred.resolveSibling("cacerts");
    }

    private static List<X509Certificate> jvmCertificates() throws GeneralSecurityException, IOException {
        byte[] retained = retainedJvmStore;
        if (retained == null || Files.exists(jvmStoreFile())) {
            return issuers(factory(null));
        }
        String password = System.getProperty(TRUST_STORE + "Password", "");
        KeyStore store = KeyStore.getInstance(System.getProperty(TRUST_STORE + "Type", KeyStore.getDefaultType()));
        store.load(new ByteArrayInputStream(retained), password.isEmpty() ? null : password.toCharArray());
        return issuers(factory(store));
    }

    @Override
    public TrustManagerFactory getTrustManagerFactory(Vertx vertx) throws GeneralSecurityException, IOException {
        if (!System.getProperty(TRUST_STORE, "").isEmpty()) {
            return explicitTrustStore();
        }
        Set<Certificate> certificates = new HashSet<>(jvmCertificates());
        systemBundle().ifPresent(bundle -> certificates.addAll(read(bundle)));
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (Certificate certificate : certificates) {
            store.setCertificateEntry("ca" + store.size(), certificate);
        }
        return factory(store);
    }

    private static TrustManagerFactory explicitTrustStore() throws GeneralSecurityException {
        try {
            TrustManagerFactory factory = factory(null);
            if (!issuers(factory).isEmpty()) {
                return factory;
            }
        } catch (GeneralSecurityException e) {
            LOG.debug("cannot open the trust store", e);
        }
        throw new GeneralSecurityException(TRUST_STORE + " has no readable certificate; check " + TRUST_STORE
                + "Password, or use SSL_CERT_FILE instead for a PEM file");
    }

    private Optional<Path> systemBundle() {
        String named = environment.getOrDefault("SSL_CERT_FILE", "");
        return named.isEmpty() ? bundles.stream().filter(Files::isReadable).findFirst() : Optional.of(Path.of(named));
    }

    /**
     * Reads a bundle's valid certificates. A damaged bundle must not break connections that other certificates verify.
     */
    private static List<Certificate> read(Path bundle) {
        try {
            return PEM.matcher(new String(FileContent.read(bundle), UTF_8))
                    .results()
                    .flatMap(block -> parse(block.group()).stream())
                    .toList();
        } catch (FileContent.Unreadable e) {
            LOG.warn("ignoring the CA bundle: {}; fix the file or SSL_CERT_FILE", e.getMessage());
            return List.of();
        }
    }

    private static Optional<Certificate> parse(String pem) {
        try {
            return Optional.of(CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(pem.getBytes(UTF_8))));
        } catch (CertificateException e) {
            LOG.debug("skipping a certificate in the CA bundle", e);
            return Optional.empty();
        }
    }

    /** A null store selects the JVM's certificates. */
    private static TrustManagerFactory factory(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory;
    }

    static List<X509Certificate> issuers(TrustManagerFactory factory) {
        return List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
    }

    /** Trust does not depend on the server's name. */
    @Override
    public @Nullable Function<String, TrustManager[]> trustManagerMapper(Vertx vertx) {
        return null;
    }

    @Override
    public TrustOptions copy() {
        return this;
    }
}
