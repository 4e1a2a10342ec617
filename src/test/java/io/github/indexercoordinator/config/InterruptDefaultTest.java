package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.e2e.Fleet;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class InterruptDefaultTest {
    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
        FAIL   ~ jobs: { a: { command: bin/newsletter } }
        FAIL   ~ jobs: { a: { command: [] } }
        FAIL   ~ jobs: { a: { command: bin/magento indexer:reindex-partner } }
        FAIL   ~ jobs: { a: { command: [bin/console, app:cron:run] } }
        FAIL   ~ defaults: { retries: [1m] }; jobs: { a: { command: work, retries: [] } }
        FAIL   ~ jobs: { a: { command: work, retries: [1m], onInterrupt: fail } }
        FAIL   ~ defaults: { onInterrupt: fail }; jobs: { a: {} }
        REPEAT ~ jobs: { a: {} }
        REPEAT ~ jobs: { catalog_product_price: { command: bin/wrapper } }
        REPEAT ~ jobs: { a: { command: cd /srv && php bin/magento indexer:reindex } }
        REPEAT ~ jobs: { a: { command: [php, bin/magento, cron:run, --group=default] } }
        REPEAT ~ jobs: { a: { command: work, retries: [1m] } }
        REPEAT ~ defaults: { retries: [1m] }; jobs: { a: { command: work } }
        REPEAT ~ defaults: { onInterrupt: repeat }; jobs: { a: { command: work } }
        """)
    void onlyWorkThatIsSafeToRerunIsRepeated(OnInterrupt expected, String settings) throws Exception {
        assertThat(Fleet.configuration("web1", settings.replace("; ", "\n"))
                        .indexers()
                        .values())
                .extracting(job -> job.policy().onInterrupt())
                .containsExactly(expected);
    }

    @Test
    void magentosOwnJobsAreRepeated() throws Exception {
        Configuration shop = Fleet.indexCronConfiguration("discover: false");

        assertThat(shop.indexers()).containsOnlyKeys("index_cron", "index_cron_extensions");
        assertThat(shop.indexers().values()).allMatch(job -> job.policy().onInterrupt() == OnInterrupt.REPEAT);
    }

    @Test
    void jobNamedAfterAnExtensionsIndexerIsRepeated() throws Exception {
        var database = new Installation.Database("db", "shop", "shop", Secret.NONE);
        Configuration shop = Fleet.shopConfiguration("web1", database, "jobs: { price: { command: bin/wrapper } }");

        assertThat(shop.indexers().values())
                .extracting(job -> job.policy().onInterrupt())
                .containsExactly(OnInterrupt.REPEAT);
    }

    @Test
    void onlyJobsThatFailAreHashedAsInEarlierReleases() throws Exception {
        Map<String, String> shared = Fleet.configuration(
                        "web1", "jobs: { a: { command: work }, b: { command: work, onInterrupt: repeat }, c: {} }")
                .settings()
                .shared();

        assertThat(shared.keySet())
                .filteredOn(key -> key.endsWith("onInterrupt"))
                .containsExactly("indexers.a.onInterrupt");
    }
}
