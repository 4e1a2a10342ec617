package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.ConfigurationSource;
import io.github.indexercoordinator.config.EnvPhpFollower;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.ReloadPlan;
import io.github.indexercoordinator.config.ReloadStatus;
import io.github.indexercoordinator.config.host.FileAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the configuration again and applies it to a running node. Blocks; call it from outside Vert.x. */
public final class Reloader {
    private static final Logger LOG = LoggerFactory.getLogger(Reloader.class);

    private final NodeVerticle node;
    private final LiveConfiguration live;
    private final InstantSource clock;

    public Reloader(NodeVerticle node, InstantSource clock) {
        this.node = node;
        this.live = node.configuration();
        this.clock = clock;
    }

    /** Applies the file. If it is invalid, the active configuration stays and the errors are reported. */
    public void reload(ConfigurationSource source) {
        node.envPhp.ifPresent(EnvPhpFollower::check);
        node.retryMysqlLogin();
        synchronized (node.reloadLock) {
            applyFile(source);
        }
    }

    /** Applies changes to Magento's application lock, and to its indexers if {@code magento.discover} is set. */
    public void rediscover(ConfigurationLoader loader) {
        synchronized (node.reloadLock) {
            applyIndexers(loader);
        }
    }

    private void applyFile(ConfigurationSource source) {
        try {
            ReloadPlan plan =
                    ReloadPlan.of(live.current(), load(source, live.current().file()));
            plan.configuration().warnings().forEach(LOG::warn);
            apply(plan.configuration(), "configuration reloaded");
            report(List.of(), plan.restartRequired());
            if (!plan.restartRequired().isEmpty()) {
                LOG.atWarn()
                        .addKeyValue("settings", String.join(",", plan.restartRequired()))
                        .log("restart the node to apply these settings");
            }
        } catch (ConfigurationException invalid) {
            reject(invalid.faults());
        } catch (CancellationException stopping) {
            LOG.warn("not reloaded: the node is stopping; changes, including stop.wait, apply from its next start");
        } catch (RuntimeException unexpected) {
            LOG.error("internal error during the reload", unexpected);
            reject(List.of("internal error; see the node's log"));
        }
    }

    /**
     * Loads the file, with a timeout if it is a pipe. The loader itself waits for a pipe indefinitely, so that a
     * passphrase can be entered at startup.
     */
    private static Configuration load(ConfigurationSource source, Path file) throws ConfigurationException {
        try {
            return FileAccess.to(file).call(() -> Files.isRegularFile(file))
                    ? source.load(file)
                    : FileAccess.to("the pipe " + file).call(() -> source.load(file));
        } catch (FileAccess.NoResponseException hung) {
            throw new ConfigurationException(List.of(String.valueOf(hung.getMessage())));
        }
    }

    private void applyIndexers(ConfigurationLoader loader) {
        Configuration active = live.current();
        boolean hasNewLock =
                node.envPhp.filter(EnvPhpFollower::hasNewApplicationLock).isPresent();
        if (!hasNewLock && active.magento().filter(MagentoSettings::discover).isEmpty()) {
            return;
        }
        try {
            Configuration next =
                    ReloadPlan.of(active, loader.rediscover(active)).configuration();
            if (!next.indexers().equals(active.indexers()) || !next.magento().equals(active.magento())) {
                apply(next, hasNewLock ? "Magento's application lock changed" : "Magento's indexers changed");
            }
        } catch (ConfigurationException unavailable) {
            // Expected during a deployment; the next poll tries again.
            LOG.info("indexer discovery failed; keeping the current jobs: {}", unavailable.getMessage());
        } catch (CancellationException stopping) {
            LOG.info("Magento's indexers changed; keeping the current jobs because the node is stopping");
        } catch (RuntimeException unexpected) {
            LOG.error("internal error during indexer discovery", unexpected);
        }
    }

    private void apply(Configuration next, String message) {
        Map<String, IndexerSettings> before = live.jobs();
        Map<String, IndexerSettings> after = next.indexers();
        node.apply(next).await();
        LOG.atInfo()
                .addKeyValue("config", next.hash())
                .addKeyValue("new", ids(after, job -> !before.containsKey(job.id())))
                .addKeyValue("changed", ids(after, job -> !job.equals(before.getOrDefault(job.id(), job))))
                .addKeyValue("gone", ids(before, job -> !after.containsKey(job.id())))
                .log(message);
        warnOfRenames(before, after);
    }

    /**
     * Warns if a running job was renamed. The lock is named after the job, so a run under the new name does not wait
     * for the old run.
     */
    private void warnOfRenames(Map<String, IndexerSettings> before, Map<String, IndexerSettings> after) {
        Map<List<Object>, String> added = new HashMap<>();
        after.values().stream()
                .filter(job -> job.hasCommand() && !before.containsKey(job.id()))
                .forEach(job -> added.put(work(job), job.id()));
        for (IndexerSettings old : before.values()) {
            String name = after.containsKey(old.id()) ? null : added.get(work(old));
            if (name != null) {
                node.isRunning(old.id()).onSuccess(running -> {
                    if (running) {
                        LOG.warn(
                                "{} was renamed to {} while it is running, so the same command can run twice at once;"
                                        + " to stop the old run: indexer-coordinator cancel {};"
                                        + " to let it finish first: indexer-coordinator pause {} --for=1h",
                                old.id(),
                                name,
                                old.id(),
                                name);
                    }
                });
            }
        }
    }

    private static List<Object> work(IndexerSettings job) {
        return List.of(job.command(), job.directory());
    }

    private static List<String> ids(Map<String, IndexerSettings> jobs, Predicate<IndexerSettings> filter) {
        return jobs.values().stream().filter(filter).map(IndexerSettings::id).toList();
    }

    private void reject(List<String> errors) {
        errors.forEach(error -> LOG.error("reload failed; keeping the current configuration: {}", error));
        report(errors, live.reloadStatus().restartRequired());
    }

    private void report(List<String> errors, List<String> restartRequired) {
        ReloadStatus last = live.reloadStatus();
        if (errors.isEmpty() && restartRequired.isEmpty()) {
            live.report(ReloadStatus.APPLIED);
        } else if (!errors.equals(last.errors()) || !restartRequired.equals(last.restartRequired())) {
            live.report(new ReloadStatus(clock.instant(), errors, restartRequired));
        }
    }
}
