package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.e2e.Fleet;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        FAIL   ~ jobs: { inventory: { command: bin/count-stock } }
        FAIL   ~ jobs: { a: { command: [bin/console, cron:run] } }
        REPEAT ~ jobs: { a: {} }
        REPEAT ~ jobs: { inventory: {} }
        REPEAT ~ jobs: { a: { command: [docker, exec, shop, sh, -c, 'cd /srv && bin/magento cron:run'] } }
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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/opt/php83/bin/php -d memory_limit=2G /srv/shop/bin/magento -q indexer:reindex",
                "$PHP '/srv/my shop/bin/magento' indexer:reindex",
                "MAGE_MODE=production nice -n 5 sudo -u magento bin/magento indexer:reindex",
                "docker compose exec -T magento php bin/magento cron:run",
                "flock /run/index -c 'cd /srv && bin/magento indexer:reindex'",
                "/usr/local/lsws/lsphp81/bin/lsphp bin/magento indexer:reindex",
                "mkdir -p var/log && php8.2-sp bin/magento indexer:reindex || logger failed",
                "ssh shop 'bin/magento indexer:reindex'",
                "n98-magerun2.phar --root-dir /srv indexer:reindex",
                "bin/magento cron:run 2>&1 | grep -v 'Ran jobs' | tee -a log-$(date +%F)",
                "set -e; sleep 5; { date; bin/magento indexer:reindex; echo done; } >> log # nightly",
                "bin/magento indexer:reset && bin/magento indexer:reindex && bin/magento cache:flush"
            })
    void lineThatOnlyRunsMagentoIsRepeated(String line, @TempDir Path folder) {
        assertThat(onInterrupt(line, folder)).isEqualTo(OnInterrupt.REPEAT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bin/send-newsletter && bin/magento indexer:reindex",
                "bin/magento indexer:reindex; bin/magento newsletter:send",
                "bin/magento indexer:reindex | bin/send-newsletter",
                "bin/magento indexer:reindex $(bin/pop-queue)",
                "sed -i 1d queue && bin/magento indexer:reindex",
                "flock /run/index -c 'bin/import && bin/magento indexer:reindex'",
                "php bin/console cron:run",
                "php-mailer.sh bin/magento cron:run",
                "sudo -u magento bin/console cron:run",
                "bin/send-newsletter --then bin/magento indexer:reindex",
                "bin/send-newsletter # before bin/magento indexer:reindex",
                "echo bin/magento indexer:reindex",
                "bin/magento cache:flush"
            })
    void lineWithOtherWorkIsNotRepeated(String line, @TempDir Path folder) {
        assertThat(onInterrupt(line, folder)).isEqualTo(OnInterrupt.FAIL);
    }

    private static OnInterrupt onInterrupt(String line, Path folder) {
        return new LoadedConfiguration(folder)
                .indexer("a", LoadedConfiguration.job(line, "shell: sh"))
                .policy()
                .onInterrupt();
    }

    @Test
    void magentosOwnJobsAreRepeated() throws Exception {
        Configuration shop = Fleet.indexCronConfiguration("discover: false");

        assertThat(shop.indexers()).containsOnlyKeys("index_cron", "index_cron_extensions");
        assertThat(shop.indexers().values()).allMatch(job -> job.policy().onInterrupt() == OnInterrupt.REPEAT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"price", "inventory"})
    void jobNamedAfterAnIndexerOfTheShopIsRepeated(String name) throws Exception {
        var database = new Installation.Database("db", "shop", "shop", Secret.NONE);
        Configuration shop =
                Fleet.shopConfiguration("web1", database, "jobs: { " + name + ": { command: bin/wrapper } }");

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
