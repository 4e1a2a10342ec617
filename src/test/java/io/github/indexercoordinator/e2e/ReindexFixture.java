package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.PhpShop;
import io.github.indexercoordinator.testing.RedisProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Base class for tests that run nodes and CLI commands on a {@link PhpShop}, a fake Magento application. */
abstract class ReindexFixture {
    static final String RULE = "catalogrule_rule";
    static final String PRICE = "catalog_product_price";
    static final String SEARCH = "catalogsearch_fulltext";
    static final String GRID = "customer_grid";

    final RedisProcess redis = new RedisProcess();
    final List<Node> nodes = new ArrayList<>();
    final Map<String, String> environment = new HashMap<>();

    @SuppressWarnings("NullAway.Init") // set before each test
    PhpShop shop;

    @BeforeEach
    void open(@TempDir Path root) throws Exception {
        shop = PhpShop.open("reindex", root);
        shop.useTcp(); // Over a Unix socket, a cancelled run would keep its lock until it expires.
        shop.addStorefront();
        redis.start();
        Files.writeString(root.resolve("node.yaml"), """
                node: web1
                http: { port: 0, token: not-a-secret }
                redis: { waitAfterStart: false, uris: ["%s"] }
                magento: { root: ., discover: false, indexCron: true }
                indexers:
                  index_cron: { schedule: "0 0 29 2 *" }
                  catalogsearch_fulltext: { group: catalog }
                  catalog_product_price: { group: catalog }
                  catalogrule_rule: { group: catalog }
                  customer_grid: {}
                  nightly: { command: [sh, nightly] }
                """.formatted(redis.uri()));
    }

    @AfterEach
    void stop() throws Exception {
        shop.set("release", "now");
        for (Node node : nodes) {
            node.stop();
        }
        redis.close();
    }

    @CanIgnoreReturnValue
    Node startNode() throws Exception {
        Node node = Node.withProcesses(load());
        nodes.add(node);
        node.deploy();
        node.awaitReady();
        return node;
    }

    /**
     * Starts a node, and waits for its first poll of the shop, which also runs the cron jobs of Magento extensions.
     * Otherwise that poll could start a rebuild so soon that the {@code reindex} command mistakes it for an earlier
     * run, and repeats it.
     */
    void startSettledNode() throws Exception {
        startNode().events().first("released", "index_cron_extensions");
    }

    Configuration load() throws ConfigurationException {
        MagentoInstallations installations = new MagentoInstallations(Map.of(), "no-php", shop.root(), false);
        return new ConfigurationLoader(Map.of(), shop.root(), List.of(), () -> "web1", installations)
                .load(shop.root().resolve("node.yaml"));
    }

    void reconfigure(String from, String to) throws IOException {
        Path file = shop.root().resolve("node.yaml");
        Files.writeString(file, Files.readString(file).replace(from, to));
    }

    CoordinatorProcess start(String arguments) throws IOException {
        return CoordinatorProcess.start(
                shop.root(),
                process -> process.environment().putAll(environment),
                ("-c node.yaml " + arguments).split(" "));
    }

    /** Runs a CLI command, checks its exit code, and returns its standard output and standard error. */
    @CanIgnoreReturnValue
    String run(int exitCode, String arguments) throws Exception {
        try (CoordinatorProcess command = start(arguments)) {
            assertThat(command.exitCode())
                    .as(() -> command.out() + command.err())
                    .isEqualTo(exitCode);
            return command.out() + command.err();
        }
    }

    List<String> rebuilds() throws IOException {
        return shop.trace().stream()
                .filter(line -> line.startsWith("rebuild "))
                .map(line -> line.substring("rebuild ".length()))
                .toList();
    }

    void awaitState(String index, String state) throws Exception {
        eventually(index + " is " + state, () -> shop.database().state(index).equals(state));
    }
}
