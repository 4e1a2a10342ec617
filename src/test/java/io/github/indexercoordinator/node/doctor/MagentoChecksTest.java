package io.github.indexercoordinator.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.MagentoModule.Extensions;
import io.github.indexercoordinator.node.doctor.Finding.Grade;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MagentoChecksTest {
    @TempDir
    private Path root;

    @ParameterizedTest
    @CsvSource({
        "magento/framework,                  2.4.8-p1,    OK,      Magento Open Source 2.4.8-p1",
        "magento/framework,                  2.4.5,       WARNING, Magento Open Source 2.4.5 has not been tested",
        "magento/framework,                  2.4.8-beta1, WARNING, Magento Open Source 2.4.8-beta1 has not been tested",
        "magento/product-enterprise-edition, 2.4.8,       WARNING, Adobe Commerce 2.4.8 has not been tested",
    })
    void doctorNamesMagentosEditionAndVersion(String otherPackage, String version, Grade grade, String text)
            throws Exception {
        Files.writeString(root.resolve("composer.lock"), """
                {"packages": [{"name": "magento/product-community-edition", "version": "%2$s"},
                              {"name": "%1$s", "version": "%2$s"}]}""".formatted(otherPackage, version));

        assertThat(MagentoChecks.version(root))
                .extracting(Finding::grade, Finding::what)
                .containsExactly(grade, text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "{\"packages\": 1}", "{\"packages\": [1, null]}", "{\"packages\": [null]}"})
    void unreadableMagentoVersionIsReported(String lock) throws Exception {
        Files.writeString(root.resolve("composer.lock"), lock);

        assertThat(MagentoChecks.version(root).what()).startsWith("cannot read the edition and version");
    }

    @Test
    void keepUnchangedListingsIsFlaggedIfSearchUpdatesOnSave() {
        assertThat(MagentoChecks.listingsNotKept(List.of("catalog_product_price")))
                .isEmpty();
        assertThat(MagentoChecks.listingsNotKept(List.of("catalogsearch_fulltext"))
                        .orElseThrow()
                        .what())
                .contains("keepUnchangedListings has no effect", "Update on Save");
    }

    @Test
    void extensionsThatWeakenAGuaranteeAreNamed() {
        assertThat(MagentoChecks.of(new Extensions(
                        List.of(),
                        /* searchWritesChecked= */ true,
                        /* searchReplacesInOneRequest= */ true,
                        List.of(),
                        /* forksDropLocks= */ false,
                        /* lacksFileCache= */ false)))
                .isEmpty();
        assertThat(MagentoChecks.of(new Extensions(
                        List.of("feed"),
                        /* searchWritesChecked= */ false,
                        /* searchReplacesInOneRequest= */ true,
                        List.of("Repository::$instances"),
                        /* forksDropLocks= */ false,
                        /* lacksFileCache= */ false)))
                .extracting(Finding::what)
                .satisfiesExactly(
                        walker -> assertThat(walker).endsWith(": feed"),
                        search -> assertThat(search).contains("inactive"),
                        cache -> assertThat(cache).endsWith(": Repository::$instances"));
    }
}
