package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node whose only Magento setting is {@code root}, on a shop that gains and loses the application lock. */
@Tag("slow")
final class MissingApplicationLockIT extends ReindexFixture {
    private static final String SETTING = "'use_application_lock' => true";
    private static final String NO_SETTING = "'other' => true";
    private static final Duration POLL = Duration.ofSeconds(90);

    @BeforeEach
    void useTheDefaults() throws IOException {
        reconfigure(", discover: false, indexCron: true", "");
        shop.set("nightly", "");
        reconfigure("[sh, nightly]", "[sh, var/nightly]");
    }

    private void editEnvPhp(String from, String to) throws IOException {
        Path file = shop.root().resolve("app/etc/env.php");
        Files.writeString(file, Files.readString(file).replace(from, to));
    }

    @Test
    void indexingIsRefusedWithTheLineToAddWhileOtherJobsRun() throws Exception {
        editEnvPhp(SETTING, NO_SETTING);
        shop.setStatus(PRICE, "invalid");
        Node node = startNode();

        eventually(
                "the problem is open",
                POLL,
                () -> node.http("GET", "/api/status").body().contains("magento:application-lock"));
        assertThat(run(0, "config check")).contains("warning", SETTING);
        assertThat(run(78, "reindex")).contains(SETTING);
        assertThat(run(64, "trigger --wait nightly " + PRICE))
                .contains(PRICE + ": rejected by web1", SETTING, "nightly: succeeded");
        assertThat(node.http("POST", "/api/triggers/index_cron").body()).contains(SETTING);
        assertThat(run(0, "exec --slot " + GRID + " -- echo left-to-cron")).contains("left-to-cron");
        try (CoordinatorProcess doctor = start("doctor")) {
            assertThat(doctor.exitCode()).isNotZero();
            assertThat(doctor.out())
                    .containsPattern("error +magento +Magento's application lock")
                    .contains(SETTING)
                    .doesNotContain("cron:run");
        }
        assertThat(shop.trace()).isEmpty();
    }

    @Test
    void runningNodeFollowsTheLine() throws Exception {
        editEnvPhp(SETTING, NO_SETTING);
        shop.set("application-lock", "on");
        shop.setStatus(PRICE, "invalid");
        environment.put("XDG_STATE_HOME", shop.root().resolve("state").toString());
        try (CoordinatorProcess node = start("run")) {
            Supplier<String> log = () -> node.out() + node.err();
            eventually("the node has warned", POLL, () -> log.get().contains(SETTING));

            editEnvPhp(NO_SETTING, SETTING);
            eventually("the index is rebuilt", POLL, () -> rebuilds().contains(PRICE));

            editEnvPhp(SETTING, NO_SETTING);
            eventually(
                    "the node has followed again",
                    POLL,
                    () -> log.get().split("application lock changed", -1).length == 3);
            assertThat(run(64, "trigger " + GRID)).contains(SETTING);
        }
    }

    @Test
    void workingMarkWithoutAProcessDoesNotFreezeTheIndex() throws Exception {
        shop.set("application-lock", "on");
        shop.setStatus(PRICE, "working");
        startNode();
        run(0, "trigger --wait index_cron");

        eventually("the index is rebuilt", POLL, () -> rebuilds().contains(PRICE));
        awaitState(PRICE, "valid");
    }
}
