package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.e2e.InstalledFleet.Call;
import io.github.indexercoordinator.testing.RespConnection;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holding a job's lock with {@code exec} or through the local socket does not count as a run of the job. */
@Tag("slow")
final class LockHolderIT extends InstalledFleetSite {
    private static final String JAVA_HOME = System.getProperty("java.home");

    @ParameterizedTest(name = "through the socket: {0}")
    @ValueSource(booleans = {true, false})
    void execOfSeveralJobsQueuesTheirTriggersAndKeepsTheirLastResults(boolean throughSocket) throws Exception {
        fleet.define("broken", "");
        fleet.define("backup", "");
        fleet.start(Setup.REDIS, 1);
        Files.createFile(fleet.file("broken.fail"));
        fleet.run("broken", "first");

        String arguments = "exec broken backup -- sh deploy.sh migration";
        Call exec = throughSocket ? fleet.socketCommand(arguments) : fleet.command("-c web1.yaml " + arguments);
        fleet.awaitJournal("migration started");
        assertThat(fleet.trigger("backup", "nightly").getString("event")).isEqualTo("queued");
        fleet.finishDeployment("migration", 0);
        exec.awaitExit(0);
        fleet.awaitDone("backup", "nightly");

        assertThat(fleet.journal()).containsExactly("broken", "migration started", "migration ended", "backup");
        assertThat(fleet.lock("broken").getJsonObject("lastRun").getInteger("failures"))
                .isEqualTo(1);
        assertThat(fleet.socketCommand("status").awaitExit(0)).contains("broken failed on web1");
    }

    @Test
    void waitingForAJobInsideTheExecThatBlocksItFailsAtOnce() throws Exception {
        fleet.define("price", "group: catalog");
        fleet.define("stock", "group: catalog");
        fleet.start(Setup.REDIS, 1);

        Call deployment = fleet.command("exec --all -- indexer-coordinator trigger stock --id=deployed --wait=10m");
        assertThat(deployment.awaitExit(75)).contains("stock: --wait would never end");
        fleet.awaitDone("stock", "deployed");

        Call throughSocket = fleet.socketCommand("exec price -- env JAVA_HOME='%s' ".formatted(JAVA_HOME)
                + "indexer-coordinator trigger stock --id=grouped --wait=10m");
        assertThat(throughSocket.awaitExit(75)).contains("stock: --wait would never end", "holds group.catalog");
        fleet.awaitDone("stock", "grouped");

        assertThat(fleet.journal()).containsExactly("stock", "stock");
    }

    @Test
    void lockOfAKilledSocketClientIsReleasedAsInterrupted() throws Exception {
        fleet.define("price", "");
        fleet.start(Setup.REDIS, 1);
        EventLog events =
                ChannelLog.on(new RespConnection(fleet.stores.redisServer().port()));
        Files.copy(Path.of("docs", "door", "door.sh"), fleet.file("door.sh"));
        String locks = "INDEXER_DOOR=web1.socket; . ./door.sh; door lock 10 price && ";

        fleet.shell(locks + "door unlock").awaitExit(0);
        assertThat(events.first("released", "price").getString("outcome")).isEqualTo("succeeded");

        Call client = fleet.shell(locks + "echo locked && read -r never");
        client.awaitOutput("locked");
        client.kill();
        JsonObject released = events.await(2, "released", "price").get(1);
        assertThat(released.getString("outcome")).isEqualTo("interrupted");
        assertThat(released.getValue("exitCode")).isNull();
        pollSlowly("the lock is free", () -> !fleet.lock("price").getBoolean("held"));
    }
}
