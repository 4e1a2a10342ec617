package io.github.indexercoordinator.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A {@link StandInShop} with the fake PHP application in {@code src/test/php/application}, which connects to the
 * database through a Unix socket.
 */
public record PhpShop(StandInShop database, Path root) {
    private static final Path APPLICATION = Path.of("src/test/php/application").toAbsolutePath();

    /** Opens a shop on the shared MariaDB server. */
    public static PhpShop open(String name, Path root) throws Exception {
        return open(MariadbProcess.shared(), name, root);
    }

    /** Opens a shop on the given server. Skips the test if PHP or its MySQL driver is missing. */
    public static PhpShop open(MariadbProcess server, String name, Path root) throws Exception {
        assumeTrue(
                new ProcessBuilder("sh", "-c", "php -m | grep -q pdo_mysql")
                                .start()
                                .waitFor()
                        == 0,
                "needs php with pdo_mysql");
        StandInShop database = StandInShop.open(server, name, "m2_", 1);
        PhpShop shop = new PhpShop(database, database.deploy(root).root());
        database.execute(Files.readString(APPLICATION.resolve("setup.sql")));
        database.execute(
                "CREATE USER IF NOT EXISTS shop@localhost; GRANT ALL ON %s.* TO shop@localhost".formatted(name));
        shop.replace("app/etc/env.php", "'" + server.user() + "'", "'shop'");
        Files.createSymbolicLink(root.resolve("app/bootstrap.php"), APPLICATION.resolve("bootstrap.php"));
        shop.replace(
                "app/etc/env.php", "127.0.0.1:" + server.port(), server.socket().toString());
        shop.replace("vendor/magento/module-customer/etc/indexer.xml", "customer_dummy", "grid_view");
        shop.set("trace", "");
        return shop;
    }

    /**
     * Makes a shop on the shared server connect over TCP, so that a node can see its sessions. The account also gets
     * PROCESS, because another account has defined the shop's trigger. Without it, a killed run would keep its lock
     * whenever one of its connections closed before the node had identified it.
     */
    public void useTcp() throws Exception {
        MariadbProcess server = MariadbProcess.shared();
        database.execute("CREATE USER IF NOT EXISTS shop@'127.0.0.1'; GRANT ALL ON * TO shop@'127.0.0.1'");
        database.execute("GRANT PROCESS ON *.* TO shop@'127.0.0.1'");
        replace("app/etc/env.php", server.socket().toString(), "127.0.0.1:" + server.port());
    }

    /** Adds the views of search, product rules and multi-source inventory. */
    public void addStorefront() throws Exception {
        database.execute(Files.readString(APPLICATION.resolve("storefront.sql")));
        set("storefront", "on");
    }

    /** Adds a storefront whose prices and search documents include only the salable products. */
    public void addAvailability() throws Exception {
        set("walker", "standard");
        addStorefront();
        database.execute("""
                ALTER TABLE m2_catalog_product_entity ADD is_enabled BOOL DEFAULT 1;
                CREATE TABLE m2_document SELECT * FROM m2_price_ws1;
                CREATE TABLE m2_discount SELECT * FROM m2_price_ws1;
                CREATE TABLE m2_unavailable (stock_id INT, product_id INT);
                INSERT INTO m2_catalog_category_entity VALUES (3, '1/2/3'), (4, '1/2/4');
                INSERT INTO m2_catalog_category_product VALUES (4, 7)""");
        set("availability", "on");
    }

    public void setSalable(int stock, int product, boolean isSalable) throws Exception {
        String statement = stock == 1
                ? "UPDATE m2_cataloginventory_stock_status SET stock_status = %1$b, source_status = %1$b"
                        + " WHERE product_id = %2$d"
                : "UPDATE m2_inventory_stock_2 SET is_salable = %b WHERE sku = 'sku-%d'";
        database.execute(statement.formatted(isSalable, product));
    }

    /** Orders all units of the product. As the queue consumer does, this marks it as unsalable. */
    public void reserve(int stock, int product) throws Exception {
        database.execute("INSERT INTO m2_inventory_reservation VALUES (%d, 'sku-%d', -5)".formatted(stock, product));
        setSalable(stock, product, false);
    }

    /** Reserves the new products 5001 to 6100, which the stock index still lists as salable, and queues their rules. */
    public void reserveUnnoticed() throws Exception {
        database.execute("""
                INSERT INTO m2_catalog_product_entity (entity_id, sku, price) SELECT seq, seq, 1 FROM seq_5001_to_6100;
                INSERT INTO m2_cataloginventory_stock_status (product_id, stock_status, source_status)
                SELECT seq, 1, 1 FROM seq_5001_to_6100;
                INSERT INTO m2_inventory_reservation SELECT 1, seq, -5 FROM seq_5001_to_6100;
                INSERT INTO m2_unavailable SELECT 1, seq FROM seq_5001_to_6100;
                INSERT INTO m2_catalogrule_product_cl (entity_id) SELECT seq FROM seq_5001_to_6100""");
        set("availability", "");
    }

    /** Undoes {@link #reserve}. */
    public void cancel(int stock, int product) throws Exception {
        database.execute("INSERT INTO m2_inventory_reservation VALUES (%d, 'sku-%d', 5)".formatted(stock, product));
        setSalable(stock, product, true);
    }

    /** Lists the product's index rows on this website: "document", "price", both or neither. */
    public List<String> indexRows(int website, int product) throws Exception {
        return database.query("""
                SELECT 'document' FROM m2_document WHERE website_id = %1$d AND entity_id = %2$d
                UNION SELECT 'price' FROM m2_price_ws1 WHERE website_id = %1$d AND entity_id = %2$d
                ORDER BY 1""".formatted(website, product));
    }

    /**
     * Adds a page cache to the storefront, and warms it. Product N costs 10 * N, and category 3 lists the three
     * cheapest products.
     */
    public void addPages() throws Exception {
        database.execute("""
                INSERT INTO m2_catalog_category_entity VALUES (2, '1/2'), (3, '1/2/3'), (4, '1/2/4');
                UPDATE m2_catalog_product_entity SET price = 10 * entity_id WHERE entity_id <= 9;
                DELETE FROM m2_catalog_product_price_cl;
                CREATE TABLE m2_shown (product_id INT, indexed_price INT, document_price INT);
                INSERT INTO m2_shown SELECT entity_id, price, price FROM m2_catalog_product_entity WHERE entity_id <= 9
                """);
        set("pages", "on");
        var unused = cachedPages();
    }

    /** What visitors see on the pages {@code category}, {@code search} and {@code product}, as ID:PRICE. */
    public Map<String, Object> cachedPages() throws IOException {
        return visit("cached");
    }

    public Map<String, Object> uncachedPages() throws IOException {
        return visit("uncached");
    }

    private Map<String, Object> visit(String mode) throws IOException {
        Process php = new ProcessBuilder("php", APPLICATION.resolve("visit.php").toString(), mode)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        return Buffer.buffer(php.getInputStream().readAllBytes()).toJsonObject().getMap();
    }

    /** Adds the indexer {@code feed} after all others. It has the view {@code feed_view}, and no dependency. */
    public void addExtension() throws Exception {
        set("extension", "last");
        database.execute("""
                CREATE TABLE m2_feed_view_cl LIKE m2_catalog_product_price_cl;
                INSERT INTO m2_indexer_state (indexer_id, status) VALUES ('feed', 'valid');
                INSERT INTO m2_mview_state (view_id, mode, status, version_id) VALUES ('feed_view', 'enabled', 'idle', 0)
                """);
        replace(
                "vendor/magento/module-customer/etc/indexer.xml",
                "</config>",
                "<indexer id='feed' view_id='feed_view'/></config>");
    }

    private void replace(String file, String from, String to) throws IOException {
        Files.writeString(
                root.resolve(file), Files.readString(root.resolve(file)).replace(from, to));
    }

    /** Sets a fault or a setting of the fake application. */
    public void set(String name, String value) throws IOException {
        Files.writeString(root.resolve("var").resolve(name), value);
    }

    /** The application's actions so far, such as {@code purge cat_p_1}. */
    public List<String> trace() throws IOException {
        return Files.readAllLines(root.resolve("var/trace"));
    }

    /** Starts the stand-in for {@code bin/magento indexer:reindex}. Its fault points are {@code manual-INDEXER}. */
    public PhpRun reindexManually(String... indexers) {
        List<String> command = new ArrayList<>(
                List.of("php", APPLICATION.resolve("reindex.php").toString()));
        command.addAll(List.of(indexers));
        return new PhpRun(command, root);
    }

    /**
     * Runs the stand-in for {@code indexer:reindex} during each rebuild by a node, as a frequent crontab line would.
     * Call this without arguments to disable it.
     */
    public void reindexDuringEachRebuild(String... arguments) throws IOException {
        set("periodic-reindex", String.join(" ", arguments));
    }

    /** The completed rebuilds so far, as {@code rebuild INDEXER} or {@code manual INDEXER}. */
    public List<String> rebuilds() throws IOException {
        return trace().stream()
                .filter(line -> line.matches("(rebuild|manual) .*"))
                .toList();
    }

    public void awaitTrace(String line) throws Exception {
        Eventually.eventually(line, () -> trace().contains(line));
    }

    public void change(String view, int entity) throws Exception {
        database.execute("INSERT INTO m2_%s_cl (entity_id) VALUES (%d)".formatted(view, entity));
    }

    public void setStatus(String indexer, String status) throws Exception {
        database.execute(
                "UPDATE m2_indexer_state SET status = '%s' WHERE indexer_id = '%s'".formatted(status, indexer));
    }
}
