package io.github.indexercoordinator.magento;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import io.github.indexercoordinator.config.EnvFile;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.magento.install.BoundedProcess;
import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.magento.watch.ShopReport;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gets the shop's report without a node, from {@code inspect-shop.php}. It uses the PHP of {@code index_cron}, or
 * {@code php} from the PATH if there is no such job.
 */
record ShopInspection(Configuration configuration, Map<String, String> environment, boolean asRoot) {

    private static final String MARKER = "[indexer-coordinator-report]";
    private static final String THREADS = "MAGE_INDEXER_THREADS_COUNT";

    /**
     * Turns the file cache off. Only the node's user can open its directory, and PHP does not start if it cannot open
     * it.
     */
    private static final List<String> NO_FILE_CACHE = List.of("-dopcache.enable_cli=0", "-dopcache.file_cache=");

    /**
     * Runs the inspection. Blocks.
     *
     * @throws IOException with the reason why there is no report
     */
    ShopReport run() throws IOException {
        MagentoSettings shop = configuration.magento().orElseThrow();
        Optional<IndexerSettings> cron = configuration.indexers().values().stream()
                .filter(IndexerSettings::updatesViews)
                .findFirst();
        if (asRoot) {
            throw new IOException("root does not start the shop's code");
        }
        if (cron.isPresent()) {
            IndexerSettings job = cron.get();
            Map<String, String> variables = new HashMap<>(environment);
            variables.putAll(EnvFile.read(job).variables());
            variables.putAll(job.environment());
            threadsOfRebuilds().ifPresent(threads -> variables.put(THREADS, threads));
            return ask(PhpScript.interpreterOf(job), variables, Path.of(job.directory()));
        }
        if (!shop.discover()) {
            throw new IOException("magento.discover is off");
        }
        return ask(List.of("php"), environment, shop.root());
    }

    /** A number of threads above 1 that an indexer's job sets. Rebuilds run in that job's environment. */
    private Optional<String> threadsOfRebuilds() throws IOException {
        for (IndexerSettings job : configuration.indexers().values()) {
            if (ShopJobs.rebuildsItsIndexer(job)) {
                String inFile = EnvFile.read(job).variables().getOrDefault(THREADS, "1");
                String threads = job.environment().getOrDefault(THREADS, inFile);
                if (threads.matches("[2-9]|[1-9]\\d+")) {
                    return Optional.of(threads);
                }
            }
        }
        return Optional.empty();
    }

    private static ShopReport ask(List<String> php, Map<String, String> variables, Path directory) throws IOException {
        List<String> interpreter = new ArrayList<>(php);
        interpreter.addAll(NO_FILE_CACHE);
        String output = new BoundedProcess(variables, Limits.MAGENTO_TIME)
                .ask(PhpScript.INSPECT_SHOP.command(interpreter, List.of()), directory);
        String report = output.lines()
                .filter(line -> line.contains(MARKER))
                .map(line -> line.substring(line.indexOf(MARKER) + MARKER.length()))
                .findFirst()
                .orElseThrow(() -> new IOException(
                        output.contains("Cron is disabled.")
                                ? "cron is disabled in env.php"
                                : "PHP printed no report"));
        try {
            return ShopReport.parse(new JsonObject(report));
        } catch (DecodeException garbled) {
            throw new IOException("PHP printed an unreadable report", garbled);
        }
    }
}
