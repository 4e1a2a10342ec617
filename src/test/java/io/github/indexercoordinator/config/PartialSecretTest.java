package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the masking of secrets that are only part of a value, and of secrets that are only partly printed. */
final class PartialSecretTest {
    private final Redactor redactor = new Redactor()
            .with(Map.of(
                    "ERP_PASSWORD", "correct-horse-battery-staple",
                    "MAILER_DSN", "sendgrid+api://SG.k3Yx9-Qw7.Zt5@default",
                    "DATABASE_URL", "mysql://indexer_coordinator:Tr0ub4dor-and-3@db/shop"));

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        key SG.k3Yx9-Qw7.Zt5 refused             ¦ key *** refused
        ses+smtp://AKIAIOSFODNN7:pw12@default    ¦ ses+smtp://***:***@default
        postmark:\\/\\/9f8e7d6c5b4a@default      ¦ postmark:\\/\\/***@default
        #0 login('shop', 'correct-horse-b...')   ¦ #0 login('shop', '***...')
        connect('mysql://app:Tr0u...')           ¦ connect('mysql://app:***...')
        correct-horse…                           ¦ ***…
        indexer_coordinator, ssh://deploy@web1   ¦ indexer_coordinator, ssh://deploy@web1
        sftp://shopReader2@host                  ¦ sftp://shopReader2@host
        https://shop.test/contact?to=a@b         ¦ https://shop.test/contact?to=a@b
        incorrect... and the correct-horse barn  ¦ incorrect... and the correct-horse barn
        """)
    void partialSecretsAreMaskedAndOrdinaryTextIsNot(String printed, String shown) {
        assertThat(redactor.redact(printed)).isEqualTo(shown);
    }

    @Test
    void unfinishedLineDoesNotShowATruncatedSecret() {
        String line = "login('correct-horse-b...')";
        for (int length = 0; length <= line.length(); length++) {
            String unfinished = line.substring(0, length);

            assertThat(redactor.redact(unfinished.substring(0, redactor.maskableLength(unfinished))))
                    .doesNotContain("corr");
        }
    }
}
