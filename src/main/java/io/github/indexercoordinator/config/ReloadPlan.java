package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.Configuration.LockSettings;
import io.github.indexercoordinator.config.Configuration.LogSettings;
import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import io.github.indexercoordinator.config.EffectiveSettings.Setting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The part of a changed configuration that a running node can adopt.
 *
 * @param configuration the loaded configuration, with the active value of every key that needs a restart
 * @param restartRequired the changed keys that need a restart, except for those that {@link EnvPhpFollower} checks
 */
public record ReloadPlan(Configuration configuration, List<String> restartRequired) {
    private static final List<String> RELOADABLE_SECTIONS = List.of("indexers.", "defaults.", "notify.");
    private static final List<Key<?>> RELOADABLE_KEYS = List.of(
            Schema.MAX_RUNS,
            Schema.MIN_NODES,
            Schema.INCLUDE,
            Schema.LOCK_TTL,
            Schema.LOCK_HEARTBEAT,
            Schema.LOCK_MIN_INTERVAL,
            Schema.LOCK_KILL_GRACE,
            Schema.LOCK_EARLY_TAKEOVER,
            Schema.MAGENTO_DISCOVER,
            Schema.MAGENTO_INDEX_CRON,
            Schema.MAGENTO_WATCH,
            Schema.MAGENTO_WATCH_SPACING,
            Schema.MAGENTO_KEEP_UNCHANGED_LISTINGS,
            Schema.MAGENTO_OPCACHE,
            Schema.MAGENTO_MONITOR_CRON,
            Schema.MAGENTO_IGNORE_CRON_JOBS,
            Schema.STOP_WAIT,
            Schema.LOG_LEVEL);

    /**
     * Compares the two configurations.
     *
     * @throws ConfigurationException if a file has become empty, a directory of included files is missing,
     *     {@code env.php} no longer names a database, or the leases are too short for the active store timeouts
     */
    public static ReloadPlan of(Configuration active, Configuration loaded) throws ConfigurationException {
        refuseEmptiedFiles(active.settings(), loaded.settings());
        refuseMissingDirectories(active.settings(), loaded.settings());
        Map<String, Setting> settings = new HashMap<>(loaded.settings().byPath());
        List<String> restartRequired = new ArrayList<>();
        active.settings().byPath().forEach((path, setting) -> {
            if (!isReloadable(path) && !setting.equals(settings.put(path, setting))) {
                restartRequired.add(path);
            }
        });
        boolean tokenChanged = !active.http().token().equals(loaded.http().token());
        if (tokenChanged && restartRequired.stream().noneMatch(path -> path.startsWith(Schema.HTTP_TOKEN.path()))) {
            restartRequired.add(Schema.HTTP_TOKEN_FILE.path());
        }
        if (restartRequired.contains(Schema.MAGENTO_ROOT.path())) {
            // The loaded jobs may belong to a different Magento installation than this node's database, so nothing is
            // applied.
            return new ReloadPlan(active, restartRequired);
        }
        refuseUnknownDatabase(active, loaded);
        restartRequired.removeIf(path ->
                active.settings().isLeftToEnvPhp(path) && loaded.settings().isLeftToEnvPhp(path));
        checkLeases(loaded, SlowestStore.of(active.redis(), active.mysql()));
        List<Secret> secrets = loaded.settings().envPhpSecrets();
        Optional<ImportedDatabase> imported =
                active.settings().importedDatabase().map(kept -> kept.withSecrets(secrets));
        EffectiveSettings merged = loaded.settings().withValues(settings, imported);
        return new ReloadPlan(merge(active, loaded, merged), restartRequired);
    }

    /**
     * Rejects a reload if {@code env.php} no longer names a database. Magento's jobs default to {@code earlyTakeover}
     * only with that database, so the reload would turn the setting off.
     */
    private static void refuseUnknownDatabase(Configuration active, Configuration loaded)
            throws ConfigurationException {
        String uri = Schema.MYSQL_URI.path();
        boolean isImported =
                active.settings().isLeftToEnvPhp(uri) && loaded.settings().isLeftToEnvPhp(uri);
        if (isImported && active.mysql().isPresent() && loaded.mysql().isEmpty()) {
            throw new ConfigurationException(List.of("app/etc/env.php names no complete database; correct it and"
                    + " reload again, or restart the node if it needs new environment variables"));
        }
    }

    /**
     * Rejects a reload if a file has become empty, which would remove its jobs. Such a file is usually still being
     * written, or its disk is full.
     */
    private static void refuseEmptiedFiles(EffectiveSettings active, EffectiveSettings loaded)
            throws ConfigurationException {
        for (ConfigurationFile file : loaded.sources()) {
            if (file.text().isBlank()
                    && active.sources().stream()
                            .anyMatch(before -> before.path().equals(file.path())
                                    && !before.text().isBlank())) {
                boolean main = file.equals(loaded.sources().get(0));
                throw new ConfigurationException(List.of(file.path() + ": is empty; "
                        + (main ? "restore" : "restore or delete") + " it and reload again"));
            }
        }
    }

    /**
     * Rejects a reload if a directory of included files has disappeared, which would remove its jobs. A deployment may
     * be replacing the directory, or its file system may be unmounted.
     */
    private static void refuseMissingDirectories(EffectiveSettings active, EffectiveSettings loaded)
            throws ConfigurationException {
        for (Path directory : loaded.missingIncludes()) {
            if (active.files().stream()
                    .skip(1)
                    .anyMatch(file -> file.normalize().startsWith(directory.normalize()))) {
                throw new ConfigurationException(List.of("include: the directory " + directory + " no longer exists;"
                        + " restore it, or remove its entry from include to remove its jobs, and reload again"));
            }
        }
    }

    private static boolean isReloadable(String path) {
        return RELOADABLE_SECTIONS.stream().anyMatch(path::startsWith)
                || RELOADABLE_KEYS.stream().map(Key::path).anyMatch(path::equals);
    }

    private static void checkLeases(Configuration loaded, SlowestStore store) throws ConfigurationException {
        LockSettings lock = loaded.lock();
        boolean fit = store.fits(lock.ttl(), lock.heartbeat(), lock.killGrace())
                && loaded.indexers().values().stream()
                        .allMatch(job -> store.fits(job.ttl(), job.heartbeat(), job.killGrace()));
        if (!fit) {
            throw new ConfigurationException(
                    List.of(loaded.file() + ": a new ttl is too short for the active " + store.key() + " of "
                            + Durations.show(store.commandTimeout()) + "; restart the node to apply both"));
        }
    }

    private static Configuration merge(Configuration active, Configuration loaded, EffectiveSettings settings) {
        LockSettings lock = loaded.lock();
        return new Configuration(
                active.file(),
                active.node(),
                active.namespace(),
                active.redis(),
                active.mysql(),
                loaded.magento().map(shop -> withDatabaseOf(active.magento().orElse(shop), shop)),
                new LockSettings(
                        active.lock().keyPrefix(), lock.ttl(), lock.heartbeat(), lock.minInterval(), lock.killGrace()),
                active.triggers(),
                active.events(),
                active.history(),
                loaded.stop(),
                active.http(),
                active.door(),
                new LogSettings(active.log().format(), loaded.log().level()),
                loaded.indexers(),
                settings.hash(),
                loaded.warnings(),
                loaded.maxRuns(),
                loaded.notifications(),
                settings,
                loaded.minNodes(),
                active.output());
    }

    private static MagentoSettings withDatabaseOf(MagentoSettings active, MagentoSettings loaded) {
        return new MagentoSettings(
                loaded.root(),
                loaded.discover(),
                active.tablePrefix(),
                active.databaseUser(),
                loaded.reindexes(),
                loaded.views(),
                loaded.watch(),
                loaded.watchSpacing(),
                loaded.opcache(),
                loaded.keepUnchangedListings(),
                loaded.monitorCron(),
                loaded.ignoreCronJobs(),
                active.databaseSocket(),
                loaded.catalogFollowers(),
                loaded.applicationLock(),
                loaded.applicationLockFault());
    }
}
