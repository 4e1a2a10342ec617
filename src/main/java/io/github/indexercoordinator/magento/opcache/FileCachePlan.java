package io.github.indexercoordinator.magento.opcache;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.indexer.IndexChanges;
import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.indexer.RunPlans;
import io.github.indexercoordinator.indexer.RunStart;
import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Adds the options for OPcache's file cache to those commands of a plan that run a {@link PhpScript}. */
public final class FileCachePlan implements RunPlan {
    /** PHP's exit code after a fatal error of OPcache, such as a directory that it cannot open. */
    private static final int OPCACHE_FAILED = 254;

    private static final String REFUSAL = "opcache.file_cache_only is set without a proper setting";

    private final RunPlan plan;
    private final FileCaches.Use cache;
    private final String jobDirectory;

    /** The shop's directory, which may be a symbolic link to the current release. */
    private final String shop;

    /**
     * The current command without the cache options, kept for a retry. Present from when the options are added until
     * the script's first report shows that PHP has started.
     */
    private volatile Optional<List<String>> unconfirmed = Optional.empty();

    private volatile boolean wasRefused;

    /** Applies {@code magento.opcache} as it is set at the start of each run. */
    public static RunPlans around(RunPlans plans, FileCaches caches, Supplier<ShopJobs> jobs) {
        return new RunPlans() {
            @Override
            public RunPlan of(RunStart run, IndexerSettings settings) {
                RunPlan plan = plans.of(run, settings);
                ShopJobs current = jobs.get();
                Optional<IndexerSettings> cron = current.indexCron();
                if (cron.isPresent() && current.configuration().magentoUsesOpcache()) {
                    return new FileCachePlan(
                            plan, caches, settings.directory(), cron.get().directory());
                }
                var unused = caches.discardAll();
                return plan;
            }

            @Override
            public boolean usesDatabaseSocket(IndexerSettings settings) {
                return plans.usesDatabaseSocket(settings);
            }
        };
    }

    private FileCachePlan(RunPlan plan, FileCaches caches, String jobDirectory, String shop) {
        this.jobDirectory = jobDirectory;
        this.plan = plan;
        this.shop = shop;
        cache = caches.newUse();
    }

    @Override
    public Future<Next> begin() {
        return plan.begin();
    }

    @Override
    public Future<List<String>> prepare(List<String> words) {
        unconfirmed = Optional.empty();
        Optional<List<String>> php = PhpScript.interpreterOf(words);
        if (wasRefused || php.isEmpty()) {
            return Future.succeededFuture(words);
        }
        return Future.fromCompletionStage(FileAccess.to(shop).start(() -> releaseFor(php.get())))
                .otherwise(Optional.empty()) // Starting the command will report a missing shop or a hung mount.
                .compose(release ->
                        release.isPresent() ? addOptions(words, release.get()) : Future.succeededFuture(words));
    }

    /** The real path of the current release; empty if the command cannot get the cache options. Blocks. */
    private Optional<Path> releaseFor(List<String> php) throws IOException {
        if (PhpOptions.obstacle(php, jobDirectory).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(Path.of(shop).toRealPath());
    }

    private Future<List<String>> addOptions(List<String> words, Path release) {
        return cache.prepare(words.get(0), release).map(directory -> {
            if (directory.isEmpty()) {
                return words;
            }
            unconfirmed = Optional.of(words);
            return PhpOptions.addTo(words, directory.get());
        });
    }

    @Override
    public void onOutput(String line) {
        if (unconfirmed.isPresent() && line.contains(REFUSAL)) {
            wasRefused = true;
            return;
        }
        if (line.contains(CONTROL_PREFIX)) {
            unconfirmed = Optional.empty();
        }
        plan.onOutput(line);
    }

    /**
     * Repeats a command without the options if PHP did not start with them. The directory can vanish after its check,
     * and the php on the PATH can be a wrapper.
     */
    @Override
    public Future<Next> ended(int exitCode) {
        Optional<List<String>> command = unconfirmed;
        if (command.isPresent() && (wasRefused || exitCode == OPCACHE_FAILED)) {
            wasRefused = true;
            cache.recordRefusal(command.get().get(0));
            return Future.succeededFuture(new Next.Command(command.get(), Duration.ZERO));
        }
        return plan.ended(exitCode);
    }

    @Override
    public Future<IndexChanges> indexChanges() {
        return plan.indexChanges();
    }

    @Override
    public Future<List<String>> cleanUp(Supplier<Future<Boolean>> mayWrite) {
        return plan.cleanUp(mayWrite);
    }

    @Override
    public Optional<String> remedy() {
        return plan.remedy();
    }

    @Override
    public void close() {
        var unused = cache.close();
    }
}
