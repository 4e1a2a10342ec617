package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.SelfSigned;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("gate")
final class TrustedCertificatesIT {
    private final Vertx vertx = Vertx.vertx();

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    @Test
    void firstExistingBundleExtendsTheJvmsTrustDespiteADamagedEntry() throws Exception {
        Path bundle = Files.writeString(
                folder.resolve("bundle"),
                "# Főtanúsítvány\n-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
                        + Files.readString(
                                SelfSigned.of("private.example", folder).certificate()));

        assertThat(trusted(Map.of(), folder.resolve("missing"), bundle))
                .contains("CN=private.example")
                .containsAll(trusted(Map.of()));
    }

    @Test
    void missingSslCertFileIsReportedAndTheJvmsCertificatesStayTrusted() throws Exception {
        String missing = folder.resolve("missing").toString();
        try (LogCapture log = new LogCapture(TrustedCertificates.class.getName())) {
            assertThat(trusted(Map.of("SSL_CERT_FILE", missing))).isNotEmpty().hasSameElementsAs(trusted(Map.of()));
            assertThat(log.messages(Level.WARN)).singleElement().asString().contains(missing);
        }
    }

    private List<String> trusted(Map<String, String> environment, Path... bundles) throws Exception {
        TrustManagerFactory factory =
                new TrustedCertificates(environment, List.of(bundles)).getTrustManagerFactory(vertx);
        return TrustedCertificates.issuers(factory).stream()
                .map(issuer -> issuer.getSubjectX500Principal().getName())
                .toList();
    }
}
