package io.github.indexercoordinator.magento;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.PhpRun;
import io.github.indexercoordinator.testing.PhpShop;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs the PHP programs of {@code indexCron} with real PHP and a real database, against a fake application. */
abstract class PhpScriptFixture {
    static final String PRICE = "catalog_product_price";
    static final String STOCK = "cataloginventory_stock";
    static final String RULE = "catalogrule_rule";
    static final String SEARCH = "catalogsearch_fulltext";
    static final String GRID = "grid_view";
    static final int KILLED = 137;

    final Vertx vertx = Vertx.vertx();
    private final List<PhpRun> started = new ArrayList<>();
    private final List<MysqlProbe> sessions = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // set before each test
    PhpShop shop;

    String memoryLimit = "-1";

    MariadbProcess server() throws Exception {
        return MariadbProcess.shared();
    }

    @BeforeEach
    void open(@TempDir Path root) throws Exception {
        shop = PhpShop.open(server(), "php_scripts", root);
    }

    @AfterEach
    void close() {
        started.forEach(PhpRun::kill);
        sessions.forEach(MysqlProbe::close);
        answer(vertx.close());
    }

    @CanIgnoreReturnValue
    String run(int exitCode, PhpScript script, String... arguments) throws Exception {
        return finish(exitCode, start(script, arguments));
    }

    @CanIgnoreReturnValue
    String scheduledRun() throws Exception {
        return run(0, PhpScript.UPDATE_VIEWS);
    }

    @CanIgnoreReturnValue
    String watchRun() throws Exception {
        return run(0, PhpScript.UPDATE_VIEWS, "--views-only");
    }

    /** Runs the view update and, unlike the other run methods, continues after a pass has crashed. */
    @CanIgnoreReturnValue
    String survivingRun(int exitCode, String... arguments) throws Exception {
        PhpRun php =
                PhpRun.survivingDeaths(PhpScript.UPDATE_VIEWS.command(List.of("php"), List.of(arguments)), shop.root());
        started.add(php);
        return finish(exitCode, php);
    }

    /** Sets the clock to this many seconds after the time that {@link #prepareForSlices} sets, and clears the trace. */
    void continueAt(int seconds) throws IOException {
        shop.set("time", Integer.toString(1_900_000_000 + seconds));
        shop.set("trace", "");
    }

    /** Returns the cache tags purged so far, in order. */
    List<String> purged() throws IOException {
        return shop.trace().stream()
                .filter(line -> line.startsWith("purge "))
                .map(line -> line.substring("purge ".length()))
                .toList();
    }

    /** Starts a script, and returns once it has reached the fault point. {@link #release} lets it continue. */
    PhpRun holdAt(String point, PhpScript script, String... arguments) throws Exception {
        shop.set("release", "");
        shop.set("fault-" + point, "hold");
        PhpRun php = start(script, arguments);
        eventually("PHP reaches " + point, () -> shop.trace().contains("hold " + point));
        shop.set("fault-" + point, "");
        return php;
    }

    void release(PhpRun php) throws Exception {
        shop.set("release", "now");
        finish(0, php);
    }

    PhpRun reindexManually(String... indexers) {
        PhpRun php = shop.reindexManually(indexers);
        started.add(php);
        return php;
    }

    PhpRun start(PhpScript script, String... arguments) {
        PhpRun php = new PhpRun(
                script.command(List.of("php", "-d", "memory_limit=" + memoryLimit), List.of(arguments)), shop.root());
        started.add(php);
        return php;
    }

    @CanIgnoreReturnValue
    static String finish(int exitCode, PhpRun php) throws Exception {
        assertThat(php.exitCode()).as(php.output()).isEqualTo(exitCode);
        return php.output();
    }

    /**
     * Stops the clock, selects the changelog walker of Magento 2.4.7, adds the storefront's views and extends the
     * catalog to 9,000 products. Needs MariaDB.
     */
    void prepareForSlices() throws Exception {
        shop.set("walker", "standard");
        shop.set("time", "1900000000");
        shop.addStorefront();
        sql("""
                INSERT INTO m2_catalog_product_entity (entity_id, sku, price)
                SELECT seq, CONCAT('sku-', seq), 1 FROM seq_201_to_9000""");
    }

    /** The trace of each PHP process so far. */
    List<List<String>> passes() throws IOException {
        List<List<String>> passes = new ArrayList<>();
        for (String line : shop.trace()) {
            if (line.startsWith("start ")) {
                passes.add(new ArrayList<>());
            }
            passes.get(passes.size() - 1).add(line);
        }
        return passes;
    }

    /** Adds a changelog row for each entity from 1 to {@code count}, in descending order. Needs MariaDB. */
    void changeFirst(String view, int count) throws Exception {
        sql("INSERT INTO m2_%s_cl (entity_id) SELECT seq FROM seq_1_to_%d ORDER BY seq DESC".formatted(view, count));
    }

    MysqlProbe openSession() throws Exception {
        MysqlProbe session = new MysqlProbe(vertx, shop.database().uri());
        sessions.add(session);
        return session;
    }

    /** Writes a changelog row in a transaction that stays open. */
    MysqlProbe beginChange(String view, int entity) throws Exception {
        MysqlProbe session = openSession();
        session.query("BEGIN; INSERT INTO m2_%s_cl (entity_id) VALUES (%d)".formatted(view, entity));
        return session;
    }

    /** Adds a changelog row for each entity from 1 to {@code count} (at most 40,000), in descending order. */
    void changeMany(String view, int count) throws Exception {
        shop.database().execute("""
                INSERT INTO m2_%s_cl (entity_id)
                SELECT id FROM (SELECT (a.entity_id - 1) * 200 + b.entity_id AS id
                  FROM m2_catalog_product_entity a, m2_catalog_product_entity b) ids
                WHERE id <= %d ORDER BY id DESC""".formatted(view, count));
    }

    void sql(String statements) throws Exception {
        shop.database().execute(statements);
    }

    void sellOut(int product) throws Exception {
        shop.database()
                .execute("UPDATE m2_cataloginventory_stock_status SET source_status = 0 WHERE product_id = " + product);
        shop.change(STOCK, product);
    }

    /** Logs a change of the product's stock, as a shipment or a stock feed does. */
    void saveStock(int stock, int product) throws Exception {
        if (stock == 1) {
            shop.change(STOCK, product);
        } else {
            shop.change("inventory", 500 + product);
        }
    }

    /** Returns the report that the last scheduled run stored for {@code doctor}. */
    JsonObject report() throws Exception {
        // The database client doubles each backslash.
        return new JsonObject(shop.database()
                .query("SELECT flag_data FROM m2_flag WHERE flag_code LIKE '%report'")
                .get(0)
                .replace("\\\\", "\\"));
    }

    /** Returns the entities that updates of the view have indexed so far, in order. */
    List<Integer> indexed(String view) throws IOException {
        String start = "index " + view + " ";
        return shop.trace().stream()
                .filter(line -> line.startsWith(start))
                .map(line -> Integer.valueOf(line.substring(start.length())))
                .toList();
    }
}
