package io.github.indexercoordinator.config.crontab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports a line on systems whose cron has different settings. In the tables, ⏎ is a line break. */
@Tag("gate")
final class ImportedEnvironmentTest {
    private static final String LINE = "0 4 * * * bin/backup";
    private static final String UNIT = "lib/systemd/system/cron.service";
    private static final String FURTHER = ":/usr/sbin:/sbin:/usr/local/sbin:/usr/local/bin:/snap/bin";
    private static final String UBUNTU_PATH =
            "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/usr/games:/usr/local/games:/snap/bin";

    private final Map<String, String> importerVariables = new HashMap<>();

    @TempDir
    Path root;

    @BeforeEach
    void installDebian() throws IOException {
        write("etc/passwd", "www-data:x:33:33::/var/www:/usr/sbin/nologin");
        write("etc/group", "root:x:0:⏎www-data:x:33:");
        write("etc/pam.d/cron", "session required pam_env.so⏎@include common-session-noninteractive");
        write(UNIT, "[Service]⏎ExecStart=/usr/sbin/cron -f $EXTRA_OPTS");
    }

    private void installUbuntu() throws IOException {
        write("etc/os-release", "ID=ubuntu⏎ID_LIKE=debian");
        write("etc/environment", "PATH=\"" + UBUNTU_PATH + '"');
        write(UNIT, "[Service]⏎ExecStart=/usr/sbin/cron -f -P $EXTRA_OPTS");
    }

    @Test
    void onUbuntuAJobGetsTheSystemsPath() throws Exception {
        installUbuntu();

        assertThat(job(LINE).environment()).containsEntry("PATH", UBUNTU_PATH);
        assertThat(summary(LINE))
                .contains("Assumed: cron's PATH is " + UBUNTU_PATH)
                .doesNotContain("envFile");
    }

    @Test
    void ubuntuIsRecognizedWithoutCron() throws Exception {
        installUbuntu();
        Files.delete(root.resolve(UNIT));

        assertThat(job(LINE).environment()).containsEntry("PATH", UBUNTU_PATH);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', textBlock = """
        lib/systemd/system/cron.service                 ¦ ExecStart=/usr/sbin/cron -f $EXTRA_OPTS
        etc/systemd/system/cron.service.d/override.conf ¦ ExecStart=⏎ExecStart=/usr/sbin/cron -f
        etc/pam.d/cronie                                ¦ session required pam_env.so
        """)
    void systemPathIsIgnoredUnlessCronRunsWithOptionP(String file, String content) throws Exception {
        installUbuntu();
        write(file, content);

        assertThat(job(LINE).environment()).containsEntry("PATH", "/usr/bin:/bin" + FURTHER);
        assertThat(summary(LINE)).contains("/usr/bin:/bin" + FURTHER);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        PATH=/first⏎PATH=/opt/bin:/bin             ¦ /opt/bin:/bin
        ´  export PATH='/opt/my bin:/bin'´         ¦ /opt/my bin:/bin
        PATH=/bin⏎#PATH=/old⏎PATH = /ignored       ¦ /bin
        PATH="/opt/bin:\\⏎/bin"                     ¦ /opt/bin:/bin
        PATH="/bin#:/cut"                          ¦ /bin
        PATH="$PATH:/bin:${HOME}/bin"              ¦ /bin
        """)
    void systemPathIsReadAsPamReadsIt(String content, String path) throws Exception {
        installUbuntu();
        write("etc/environment", content);

        assertThat(job(LINE).environment()).containsEntry("PATH", path + FURTHER);
    }

    @Test
    void withoutASystemPathUbuntuSearchesLocalDirectoriesFirst() throws Exception {
        installUbuntu();
        write("etc/environment", "PATH=/opt⏎PATH");

        assertThat(job(LINE).environment().get("PATH")).startsWith("/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin");
    }

    @Test
    void crontabsOwnPathStaysUnchanged() throws Exception {
        installUbuntu();

        assertThat(job("PATH=/usr/bin:/bin\n" + LINE).environment()).containsEntry("PATH", "/usr/bin:/bin");
        assertThat(summary("PATH=/usr/bin:/bin\n" + LINE)).doesNotContain("cron's PATH");
    }

    @Test
    void systemVariablesThatJobsWouldLoseAreListedWithoutValues() throws Exception {
        write("etc/environment", "PATH=/bin⏎APP_ENV=production⏎export DB_PASSWORD='hunter2'⏎OWN=1");
        CrontabImport result = imported("OWN=2\n" + LINE);

        assertThat(List.of(result.yaml().toString(), result.summary().toString()))
                .allSatisfy(text -> assertThat(text)
                        .contains("do not need APP_ENV, DB_PASSWORD, which", "envFile: /etc/environment")
                        .doesNotContain("production", "hunter2"));
        assertThat(job(LINE).environment()).doesNotContainKey("APP_ENV");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PATH=\"$PATH:/opt/bin\"", "source /etc/profile", "PASSWORD=ab#cd", "PRICE=\"\\$5\""})
    void envFileIsNotSuggestedIfAJobWouldReadItDifferently(String line) throws Exception {
        write("etc/environment", "APP_ENV=production⏎" + line);

        assertThat(summary(LINE)).contains("APP_ENV", "copy them").doesNotContain("envFile: /etc/environment");
    }

    @Test
    void multilineValueIsNotMistakenForVariableNames() throws Exception {
        write("etc/environment", "KEY=\"-----BEGIN KEY-----⏎aHVudGVyMg==⏎-----END KEY-----\"⏎OPEN='a⏎NEXT='b'");

        assertThat(summary(LINE)).contains("do not need KEY, OPEN, NEXT, which");
    }

    @Test
    void unreadableEtcEnvironmentIsReported() throws Exception {
        Files.createDirectory(root.resolve("etc/environment"));

        assertThat(summary(LINE)).contains("/etc/environment, which cron reads but this user cannot");
    }

    @Test
    void plainSystemGetsNoAdviceAboutVariablesOrUmask() throws Exception {
        assertThat(summary(LINE)).doesNotContain("/etc/environment", "umask");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', textBlock = """
        session optional pam_umask.so                         ¦ #UMASK 077 ¦ 0002 on Debian 13 and Ubuntu, and 0022 elsewhere
        session optional pam_umask.so usergroups              ¦ UMASK 077  ¦ 0007
        session optional pam_umask.so nousergroups            ¦ UMASK 077  ¦ 0077
        session optional pam_umask.so umask=0027 nousergroups ¦ UMASK 077  ¦ 0027
        session optional pam_umask.so nousergroups            ¦ UMASK 022  ¦
        ' #session optional pam_umask.so'                     ¦ UMASK 077  ¦
        @include cron                                         ¦ UMASK 077  ¦
        """)
    void differentUmaskIsReported(String rule, String loginSettings, String umask) throws Exception {
        write("etc/pam.d/common-session-noninteractive", rule);
        write("etc/login.defs", loginSettings);
        List<String> advice = imported("0 4 * * * www-data bin/backup", /* hasUserColumn= */ true).summary().stream()
                .filter(line -> line.contains("umask"))
                .toList();

        if (umask == null) {
            assertThat(advice).isEmpty();
        } else {
            assertThat(advice).singleElement().asString().contains("cron's is " + umask + ".");
        }
    }

    @Test
    void usersOwnUmaskOverridesTheSystemUmask() throws Exception {
        write("etc/pam.d/common-session-noninteractive", "session optional pam_umask.so usergroups");
        write("etc/passwd", "www-data:x:33:33:Shop,umask=077:/var/www:/bin/sh");

        assertThat(imported("0 4 * * * www-data bin/backup", /* hasUserColumn= */ true)
                        .summary())
                .anyMatch(line -> line.contains("cron's is 0077."));
    }

    @Test
    void settingsOfARemovedCronieAreIgnored() throws Exception {
        write("etc/pam.d/cronie", "session required pam_env.so");
        write("var/lib/dpkg/info/cronie.list", "/etc/pam.d/cronie");

        assertThat(zoneOf("CRON_TZ=Asia/Tokyo\n" + LINE)).isEqualTo(ZoneId.of("UTC"));

        write("usr/sbin/crond", "");

        assertThat(zoneOf("CRON_TZ=Asia/Tokyo\n" + LINE)).isEqualTo(ZoneId.of("Asia/Tokyo"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', textBlock = """
        Europe/Berlin    ¦ CET-1CEST,M3.5.0,M10.5.0/3   ¦ true
        Europe/Dublin    ¦ IST-1GMT0,M10.5.0,M3.5.0/1   ¦ true
        America/St_Johns ¦ NST3:30NDT,M3.2.0,M11.1.0    ¦ true
        Asia/Kathmandu   ¦ <+0545>-5:45                 ¦ true
        Asia/Tokyo       ¦ <+10>-10                     ¦ false
        Asia/Karachi     ¦ IST-5:30                     ¦ false
        Europe/Athens    ¦ IST-2IDT,M3.4.4/26,M10.5.0   ¦ false
        Etc/GMT          ¦ GMT0BST,M3.5.0/1,M10.5.0     ¦ false
        """)
    void localtimeLinkIsUsedOnlyIfItsTargetContainsThatZone(String zone, String rule, boolean counts) throws Exception {
        write("usr/share/zoneinfo/" + zone, "TZif2⏎" + rule);
        Files.createSymbolicLink(root.resolve("etc/localtime"), Path.of("../usr/share/zoneinfo/" + zone));

        if (counts) {
            assertThat(zoneOf(LINE)).isEqualTo(ZoneId.of(zone));
        } else {
            assertThat(summary(LINE)).contains("time zone is unknown").doesNotContain(zone, "UTC");
            assertThatThrownBy(() -> job(LINE)).hasMessageContainingAll("scheduleZone", "UNKNOWN");
        }
    }

    @Test
    void fileThatIsMountedOntoTheLinkIsRecognizedByItsContents() throws Exception {
        write("usr/share/zoneinfo/Etc/UTC", "TZif2 Shanghai⏎CST-8");
        write("usr/share/zoneinfo/Asia/Shanghai", "TZif2 Shanghai⏎CST-8");
        write("usr/share/zoneinfo/Asia/Macau", "TZif2 Macau   ⏎CST-8");
        Files.createSymbolicLink(root.resolve("usr/share/zoneinfo/Asia/Chongqing"), Path.of("Shanghai"));
        Files.createSymbolicLink(root.resolve("etc/localtime"), Path.of("../usr/share/zoneinfo/Etc/UTC"));

        assertThat(zoneOf(LINE)).isEqualTo(ZoneId.of("Asia/Shanghai"));
    }

    @Test
    void copiedZoneFileIsRecognizedByItsContents() throws Exception {
        write("usr/share/zoneinfo/Asia/Jerusalem", "TZif2⏎IST-2IDT,M3.4.4/26,M10.5.0");
        Files.copy(root.resolve("usr/share/zoneinfo/Asia/Jerusalem"), root.resolve("etc/localtime"));

        assertThat(zoneOf(LINE)).isEqualTo(ZoneId.of("Asia/Jerusalem"));
    }

    @Test
    void zoneFromTheCallersVariableIsNotCalledTheServers() throws Exception {
        importerVariables.put("TZ", "Asia/Tokyo");

        assertThat(summary(LINE)).contains("TZ, Asia/Tokyo").doesNotContain("this server's time zone");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        MAILTO=    ¦ true
        A =        ¦ true
        MAILTO=""  ¦ false
        A=b=       ¦ false
        ´#A=´      ¦ false
        """)
    void emptyValueWithoutQuotesCastsDoubtOnlyUnderDebiansCron(String variable, boolean isDoubted) throws Exception {
        String crontab = variable + "\n" + LINE;
        String note = "Check whether cron really runs this crontab";

        assertThat(String.join("\n", imported(crontab).yaml()).contains(note)).isEqualTo(isDoubted);
        assertThat(summary(crontab).contains(note)).isEqualTo(isDoubted);
        write("etc/pam.d/crond", "");
        assertThat(summary(crontab)).doesNotContain(note);
    }

    @Test
    void lineThatNeedsBothDayFieldsBecomesAJob() throws Exception {
        assertThat(job("0 3 1-7 * */7 bin/report").schedules().get(0).next(Instant.parse("2027-01-04T00:00:00Z")))
                .isEqualTo("2027-02-07T03:00:00Z");
    }

    @Test
    void croniesMailOptionIsNoPartOfTheCommand() throws Exception {
        assertThat(imported("0 3 * * * -n bin/report").yaml())
                .anyMatch(line -> line.contains("NOT IMPORTED") && line.contains("only cronie"));

        write("etc/pam.d/crond", "");

        assertThat(job("0 3 * * * -n bin/report").command()).containsExactly("bin/report");
        assertThat(imported("0 3 * * * root -n /bin/report", /* hasUserColumn= */ true)
                        .yaml())
                .anyMatch(line -> line.contains("root -n indexer-coordinator exec -q --slot report -- /bin/report"));
    }

    @ParameterizedTest
    @CsvSource({"crond", "cronie"})
    void cronieIsRecognizedByEitherPamServiceName(String service) throws Exception {
        write("etc/pam.d/" + service, "session required pam_env.so");

        assertThat(zoneOf("CRON_TZ=Asia/Tokyo\n" + LINE)).isEqualTo(ZoneId.of("Asia/Tokyo"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', textBlock = """
        ''                             ¦ ../usr/share/zoneinfo/Europe/Berlin    ¦ Europe/Berlin
        ''                             ¦ /usr/share/zoneinfo/posix/Asia/Kolkata ¦ Asia/Kolkata
        ''                             ¦ writable/localtime                     ¦ Europe/Oslo
        :/etc/localtime                ¦ /usr/share/zoneinfo/Europe/Berlin      ¦ Europe/Berlin
        Asia/Tokyo                     ¦ /usr/share/zoneinfo/Europe/Berlin      ¦ Asia/Tokyo
        /usr/share/zoneinfo/Asia/Tokyo ¦ /usr/share/zoneinfo/Europe/Berlin      ¦ Asia/Tokyo
        """)
    void scheduleGetsCronsTimeZone(String variable, String target, String zone) throws Exception {
        importerVariables.put("TZ", variable);
        Files.createDirectory(root.resolve("etc/writable"));
        Files.createSymbolicLink(root.resolve("etc/writable/localtime"), Path.of("/usr/share/zoneinfo/Europe/Oslo"));
        Files.createSymbolicLink(root.resolve("etc/localtime"), Path.of(target));

        assertThat(zoneOf(LINE)).isEqualTo(ZoneId.of(zone));
    }

    @Test
    void utcAppliesWithoutALocaltimeFile() throws Exception {
        assertThat(zoneOf(LINE)).isEqualTo(ZoneId.of("UTC"));

        Files.createSymbolicLink(root.resolve("etc/localtime"), Path.of("localtime"));

        assertThat(zoneOf(LINE)).isEqualTo(ZoneId.of("UTC"));
    }

    private void write(String file, String content) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), content.replace('⏎', '\n') + "\n");
    }

    private CrontabImport imported(String crontab) throws IOException {
        return imported(crontab, /* hasUserColumn= */ false);
    }

    private CrontabImport imported(String crontab, boolean hasUserColumn) throws IOException {
        return new CrontabImport(Crontab.parse("tab", crontab, hasUserColumn), CronHost.of(root, importerVariables));
    }

    private String summary(String crontab) throws IOException {
        return String.join("\n", imported(crontab).summary());
    }

    private IndexerSettings job(String crontab) throws Exception {
        Files.write(root.resolve("cron.yaml"), imported(crontab).yaml());
        Path main = Files.writeString(root.resolve("c.yaml"), "include: cron.yaml");
        return List.copyOf(new ConfigurationLoader(UnusedRedis.VARIABLES, root, List.of(), () -> "web1")
                        .load(main)
                        .indexers()
                        .values())
                .get(0);
    }

    private ZoneId zoneOf(String crontab) throws Exception {
        return job(crontab).schedules().get(0).zone();
    }
}
