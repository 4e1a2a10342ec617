package io.github.indexercoordinator.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.crontab.CronHost;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CrontabChecksTest {
    private static final String JOBS = """
        defaults: { directory: /srv/shop }
        jobs:
          report: { command: php artisan report --key=hunter2 }
          feed: { command: [bin/feed, de] }
          ping: { command: "curl -s https://shop.test/cron | tee last" }
          warm: { command: "curl -fs https://shop.test/warm || bin/alert" }
          build: { command: git pull && bin/build }
          make: { command: make report }
          staged: { command: bin/staged, enabled: false }
          prefixed: { command: [] }
        """;

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        cd /srv/shop && php artisan report --key=hunter2 >/dev/null 2>&1    ¦ report
        nice /usr/bin/php8.2 /srv/shop/artisan report "--key=hunter2"       ¦ report
        /bin/bash -l -c 'cd $SHOP; flock -n /tmp/feed ./bin/feed de >> log' ¦ feed
        [ -d /srv ] && ~/shop/bin/feed de                                   ¦ feed
        /usr/bin/curl -s https://shop.test/cron                             ¦ ping
        cd $SHOP && $PY artisan report --key=hunter2                        ¦ report
        cd /srv/shop && bin/build                                           ¦ build
        cd /srv/shop && make report                                         ¦ make
        curl -fs https://shop.test/warm                                     ¦ warm
        cd /srv/shop && bin/other || bin/alert                              ¦ ´´
        su shop -s /bin/sh -c 'cd /srv/shop && bin/feed de'                 ¦ feed
        runuser -u shop -- /srv/shop/bin/feed de                            ¦ feed
        /srv/shop/bin/feed de --quiet                                       ¦ feed
        cd /srv/other && git pull && make report                            ¦ ´´
        /srv/shop/bin/feed fr                                               ¦ ´´
        cd /srv/other && php artisan report --key=hunter2                   ¦ ´´
        /srv/shop/bin/staged                                                ¦ ´´
        indexer-coordinator exec -q --slot feed -- /srv/shop/bin/feed de    ¦ ´´
        indexer-coordinator exec feed -- sh -c 'cd /srv/shop && bin/feed de' ¦ ´´
        """)
    void lineThatRunsAJobsCommandIsFound(String line, String job) throws Exception {
        Path spool = Files.createDirectory(folder.resolve("spool"));
        Path crontab =
                Files.writeString(spool.resolve("shop"), "SHOP=/srv/shop\nPY=/opt/bin/python3\n@daily " + line + "\n");
        Configuration configuration = new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1")
                .load(Files.writeString(folder.resolve("c.yaml"), JOBS));
        CrontabChecks checks = new CrontabChecks(
                configuration, new CronHost("shop", Map.of("shop", "/srv"), ZoneId.of("UTC"), /* isCronie= */ false));

        checks.checkUsers(spool);

        List<String> found = checks.findings().stream().map(Finding::what).toList();
        assertThat(found.get(0)).isEqualTo("compared the jobs with " + crontab);
        assertThat(found.subList(1, found.size()))
                .isEqualTo(
                        job.isEmpty()
                                ? List.of()
                                : List.of(crontab + ":3 runs the command of " + job + " without its lock"));
    }
}
