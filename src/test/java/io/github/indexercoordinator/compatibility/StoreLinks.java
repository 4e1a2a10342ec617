package io.github.indexercoordinator.compatibility;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.MariadbProcess;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;

/** A node's connections to its stores, which a test can cut. */
final class StoreLinks implements AutoCloseable {
    private final Map<Setup, FaultProxy> links = new EnumMap<>(Setup.class);

    /** Starts the stores of a setup, and returns a configuration that reaches them through these links. */
    String yaml(TestStores stores, Setup setup) throws Exception {
        String yaml = stores.yaml(setup);
        if (setup.hasRedis()) {
            yaml = throughLink(yaml, Setup.REDIS, stores.redisServer().port());
        }
        if (setup.hasMysql()) {
            yaml = throughLink(yaml, Setup.MYSQL, MariadbProcess.shared().port());
        }
        return yaml;
    }

    private String throughLink(String yaml, Setup store, int port) throws IOException {
        FaultProxy link = new FaultProxy("127.0.0.1", port);
        links.put(store, link);
        return yaml.replace(":" + port, ":" + link.port());
    }

    /** Makes these stores unreachable. */
    void cut(Setup setup) throws IOException {
        for (Map.Entry<Setup, FaultProxy> link : links.entrySet()) {
            if (setup == Setup.BOTH || setup == link.getKey()) {
                link.getValue().refuse(true);
                link.getValue().reset();
            }
        }
    }

    void restore() {
        links.values().forEach(link -> link.refuse(false));
    }

    @Override
    public void close() throws IOException {
        for (FaultProxy link : links.values()) {
            link.close();
        }
    }
}
