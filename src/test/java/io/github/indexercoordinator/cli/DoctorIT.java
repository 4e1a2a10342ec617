package io.github.indexercoordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code doctor} on real stores. */
final class DoctorIT extends TwoStores {
    private static final String SHOP = "defaults: { command: [/bin/sh, -c, \"true\"], directory: / }";

    @Test
    void doctorPassesOnAHealthySetup() throws Exception {
        CommandResult result = runWith(SHOP, "doctor");
        assertEquals(0, result.exitCode(), result.out() + result.err());
        assertTrue(result.out().contains("and grants leases"), result.out());
        assertTrue(result.out().contains("No node is running"), result.out());
        assertTrue(result.out().contains("/bin/sh is executable; used by price, stock, customer"), result.out());
        assertTrue(result.out().contains("c.yaml is valid: node web1, "), result.out());
    }

    @Test
    void doctorReportsAStoreThatIsDownAndStillChecksTheOther() throws Exception {
        site.redis.kill();
        CommandResult result = site.run("doctor");
        assertEquals(69, result.exitCode(), result.out());
        assertTrue(result.out().matches("(?s).*\\nerror +redis .*"), result.out());
        assertTrue(result.out().contains("and grants leases"), result.out());
    }

    @Test
    void doctorJsonReportsAMissingProgramAsAProblem() throws Exception {
        CommandResult result = runWith("defaults: { command: [bin/magento], directory: / }", "doctor --json");
        assertEquals(78, result.exitCode(), result.out());
        assertTrue(
                new JsonObject(result.out())
                        .getJsonArray("findings").stream()
                                .map(JsonObject.class::cast)
                                .anyMatch(finding -> finding.getString("grade").equals("problem")
                                        && finding.getString("subject").equals("command")),
                result.out());
    }

    @ParameterizedTest
    @CsvSource({"/bin/true, 69", "/missing, 78"})
    void deadPeerExitsWith69UnlessTheSetupIsAlsoWrong(String command, int exitCode) throws Exception {
        try (OperationsSite shop = with("defaults: { command: [" + command + "], directory: / }")) {
            shop.heartbeat("web2", Duration.ofSeconds(200));

            CommandResult doctor = shop.run("doctor --json");

            assertThat(doctor.out()).contains("\"grade\":\"problem\",\"subject\":\"nodes\",\"what\":\"web2 is gone");
            assertThat(doctor.exitCode()).isEqualTo(exitCode);
        }
    }

    @Test
    void doctorDoesNotPrintTheRedisPassword() throws Exception {
        CommandResult result = runWith(SHOP + "\nredis: { uris: [redis://127.0.0.1:1], password: hunter2 }", "doctor");
        assertEquals(69, result.exitCode(), result.out());
        assertFalse((result.out() + result.err()).contains("hunter2"), result.out());
    }

    @Test
    void doctorAndStatusReportAnotherShopInTheSameNamespace() throws Exception {
        site.heartbeat("web2", "0.9.0", site.configurationHash(), "", Duration.ZERO);
        site.heartbeat("web3", "1.2.0", site.configurationHash(), "0815cafe", Duration.ZERO);

        CommandResult doctor = site.run("doctor");

        assertEquals(78, doctor.exitCode(), doctor.out());
        assertTrue(
                doctor.out().matches("(?s).*warning +nodes +web2 \\([^)]*\\) is more than one minor.*"), doctor.out());
        for (CommandResult result : List.of(doctor, site.run("status"))) {
            assertThat(result.out())
                    .containsIgnoringWhitespaces(
                            "web3 (127.0.0.1) uses the same namespace but a different MySQL database",
                            "give each shop a namespace of its own");
        }
    }

    private CommandResult runWith(String more, String command) throws Exception {
        try (OperationsSite shop = with(more)) {
            return shop.run(command);
        }
    }
}
