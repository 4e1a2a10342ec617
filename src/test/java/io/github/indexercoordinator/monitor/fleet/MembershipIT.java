package io.github.indexercoordinator.monitor.fleet;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.monitor.fleet.members.MemberRegistry;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.poll.FleetReader;
import io.github.indexercoordinator.monitor.rules.HealthRules;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
final class MembershipIT {
    @AutoClose
    private final TestStores stores = new TestStores();

    @Test
    void tooFewNodesOpensWhileRedisIsDown() throws Exception {
        String yaml = stores.yaml(Setup.BOTH) + "minNodes: 2\njobs: { feed: { command: [x] } }";
        Configuration configuration = Fleet.configuration("web1", yaml);
        stores.redisServer().kill();
        FleetSources sources = FleetSources.of(stores.connect(yaml).stores());
        String start = Instant.now().minus(Duration.ofHours(1)).toString();
        JsonObject heartbeat = JsonObject.of("startedAt", start, "configuredAt", start, "problems", JsonArray.of())
                .put("at", Instant.now().toString())
                .put("configuration", configuration.hash());
        answer(sources.records().put(MemberRegistry.KIND, "web1", heartbeat, Membership.REMEMBERED));

        FleetSnapshot fleet = answer(new FleetReader(configuration, sources)
                .read(configuration.indexers().values()));

        assertThat(fleet.knowsAllNodes()).isTrue();
        assertThat(HealthRules.evaluate(fleet).problems()).map(Problem::kind).contains("too-few-nodes");
    }
}
