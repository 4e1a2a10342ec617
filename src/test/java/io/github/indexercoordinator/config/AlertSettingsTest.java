package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.e2e.Fleet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code expectEvery}, {@code expectSchedule} and the options of notification targets. */
final class AlertSettingsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        schedule: "*/5 9-17 * * *", expectEvery: 10m                      | is shorter than a gap of
        schedule: "0 3 * * 1-5", expectEvery: 1d                          | is shorter than a gap of 3d
        schedule: "0 3 * * *", scheduleZone: Europe/Berlin, expectEvery: 1d | ''
        schedule: "0 3 * * *", expectSchedule: "0 4 * * *"                | expects runs that the schedule
        schedule: "0 * * * *", expectSchedule: "0 9-17 * * *"             | ''
        expectEvery: 1h, expectSchedule: "0 4 * * *"                      | has no effect together with
        """)
    void expectationThatContradictsTheJobIsAWarning(String settings, String warning) throws Exception {
        String warnings =
                String.join("", load("indexers: { a: { " + settings + " } }").warnings());

        assertThat(warnings).contains(warning);
        assertThat(warnings.isEmpty()).isEqualTo(warning.isEmpty());
    }

    @Test
    void expectEveryOfAJobReplacesAnInheritedExpectSchedule() throws Exception {
        JobPolicy policy = load("defaults: { expectSchedule: '@daily' }\nindexers: { a: { expectEvery: 1h } }")
                .indexers()
                .values()
                .iterator()
                .next()
                .policy();

        assertThat(policy.expectSchedules()).isEmpty();
        assertThat(policy.expectEvery()).isPresent();
    }

    @Test
    void notificationTargetLoadsItsFiltersAndMasksItsHeaders() throws Exception {
        Configuration configuration = load("""
        indexers: { erp_in: {} }
        notify:
          targets:
            - webhook: https://example.com/a
              headers: { Authorization: "GenieKey s3cret-value" }
              jobs: ["erp_*", crm]
              severity: critical
        """);
        Redactor redactor = new Redactor(configuration, Map.of());

        assertThat(configuration.notifications().targets().get(0).filter())
                .isEqualTo(new NotifySettings.Filter(List.of("erp_*", "crm"), true));
        assertThat(configuration.warnings()).singleElement().asString().contains("\"crm\" matches no job");
        assertThat(new ConfigurationYaml(configuration, redactor).render())
                .contains("authorization", "erp_*")
                .doesNotContain("s3cret");
        assertThat(redactor.redact("key s3cret-value")).isEqualTo("key ***");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        slack: "https://example.com", headers: { A: s3cret }          | for a webhook, headers
        webhook: "https://example.com", headers: "Bearer s3cret"      | must be a map
        webhook: "https://example.com", headers: { A: "s3cret\\nB: c" } | one line of printable
        webhook: "https://example.com", headers: { "Bearer s3cret": x } | a name may contain only
        webhook: "https://example.com", severity: high                | be warning or critical
        webhook: "https://example.com", jobs: []                      | name a job
        """)
    void invalidNotificationTargetOptionIsExplained(String target, String error) {
        assertThatThrownBy(() -> load("notify: { targets: [{ " + target + " }] }"))
                .hasMessageContaining(error)
                .hasMessageNotContaining("s3cret");
    }

    private static Configuration load(String yaml) throws Exception {
        return Fleet.configuration("web1", yaml);
    }
}
