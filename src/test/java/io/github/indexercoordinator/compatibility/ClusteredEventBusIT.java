package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.JobHandler;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.indexer.IndexerVerticle;
import io.github.indexercoordinator.testing.Ports;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two embedded nodes and a plain application in a Hazelcast cluster on loopback. */
@Tag("slow")
final class ClusteredEventBusIT {
    private static final String CLUSTER_FILE = "vertx.hazelcast.config";
    private static final String CLUSTER = """
            <hazelcast xmlns="http://www.hazelcast.com/schema/config">
              <properties>
                <property name="hazelcast.phone.home.enabled">false</property>
                <property name="hazelcast.socket.bind.any">false</property>
                <property name="hazelcast.wait.seconds.before.join">0</property>
                <property name="hazelcast.partition.count">7</property>
                <property name="hazelcast.logging.type">slf4j</property>
              </properties>
              <network>
                <port auto-increment="false">%d</port>
                <interfaces enabled="true"><interface>127.0.0.1</interface></interfaces>
                <join>
                  <auto-detection enabled="false"/>
                  <multicast enabled="false"/>
                  <tcp-ip enabled="true"><member>127.0.0.1:%d</member></tcp-ip>
                </join>
              </network>
            </hazelcast>
            """;

    @AutoClose
    private final TestStores stores = new TestStores();

    private final List<Vertx> members = new ArrayList<>();
    private final List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
    private final List<String> runs = new CopyOnWriteArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void leaveCluster() {
        System.clearProperty(CLUSTER_FILE);
        members.forEach(member -> answer(member.close()));
    }

    @Test
    void eachEventBusAddressHasItsDocumentedScopeInACluster() throws Exception {
        EventBus first = node("app1").eventBus();
        EventBus second = node("app2").eventBus();
        EventBus plain = join().eventBus();
        List<JsonObject> onPlain = listen(plain, "indexer.events");
        List<JsonObject> fleetOnPlain = listen(plain, "indexer.fleet.events");
        List<JsonObject> fleetOnFirst = listen(first, "indexer.fleet.events");

        assertThatThrownBy(() -> answer(plain.request("indexer.trigger", "report")))
                .isInstanceOfSatisfying(
                        ReplyException.class,
                        failure -> assertThat(failure.failureType()).isEqualTo(ReplyFailure.NO_HANDLERS));
        assertThat(decision(plain, "indexer.fleet.trigger", "report")).isEqualTo("lock-won");
        plain.send("indexer.fleet.trigger", "export");
        plain.publish("indexer.fleet.trigger", JsonObject.of("indexer", "feed", "id", "once"));
        assertThat(decision(second, "indexer.trigger", "fleet")).isEqualTo("lock-won");

        eventually("four runs end", () -> count(onPlain, "released") == 4 && count(fleetOnFirst, "released") == 4);
        eventually("the second copy of the published trigger is skipped", () -> count(onPlain, "skipped") == 1);
        assertThat(runs).containsExactlyInAnyOrder("report", "export", "feed", "fleet");
        assertThat(fleetOnPlain).isEmpty();
    }

    @Test
    void internalEventBusMessagesDoNotReachOtherClusterMembers() throws Exception {
        EventBus own = join().eventBus();
        EventBus other = join().eventBus();
        List<String> received = new CopyOnWriteArrayList<>();
        for (String address : List.of("indexer.stop-now", "indexer.ledgers-changed", "indexer.report.heard", "last")) {
            answer(other.consumer(address, message -> received.add(address)).completion());
        }

        IndexerVerticle.stopNow(own);
        IndexerVerticle.ledgersChanged(own);
        IndexerVerticle.deliverEvent(own, "report", new JsonObject());
        own.publish("last", "");

        eventually("the last message has arrived", () -> received.contains("last"));
        assertThat(received).containsExactly("last");
    }

    private Vertx node(String name) throws Exception {
        Path file = Files.writeString(folder.resolve(name + ".yaml"), stores.yaml(Setup.REDIS) + """
                node: %s
                http: { port: 0, token: not-a-secret }
                defaults: { command: [] }
                indexers: { report: {}, export: {}, feed: {}, fleet: {} }
                """.formatted(name));
        JobHandler handler = context -> Future.succeededFuture(runs.add(context.job()));
        Vertx vertx = join();
        answer(EmbeddedNode.start(
                vertx, file, Map.of("report", handler, "export", handler, "feed", handler, "fleet", handler)));
        String nodes = Integer.toString(members.size());
        eventually(
                "the node has subscribed",
                () -> stores.redis()
                        .command("PUBSUB", "NUMSUB", "indexer:trigger")
                        .contains(nodes));
        return vertx;
    }

    private Vertx join() throws Exception {
        Path file = Files.writeString(
                folder.resolve("cluster.xml"), CLUSTER.formatted(ports.get(members.size()), ports.get(0)));
        System.setProperty(CLUSTER_FILE, file.toString());
        Vertx vertx = answer(Vertx.clusteredVertx(
                new VertxOptions().setEventBusOptions(new EventBusOptions().setHost("127.0.0.1"))));
        members.add(vertx);
        return vertx;
    }

    private static List<JsonObject> listen(EventBus bus, String address) {
        List<JsonObject> events = new CopyOnWriteArrayList<>();
        answer(bus.<JsonObject>consumer(address, message -> events.add(message.body()))
                .completion());
        return events;
    }

    private static String decision(EventBus bus, String address, String job) {
        return answer(bus.<JsonObject>request(address, job)).body().getString("event");
    }

    private static long count(List<JsonObject> events, String name) {
        return events.stream()
                .filter(event -> name.equals(event.getString("event")))
                .count();
    }
}
