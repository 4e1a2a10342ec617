package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.host.StateFolder;
import io.github.indexercoordinator.magento.MagentoModule;
import io.github.indexercoordinator.magento.MagentoModule.Extensions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Checks whether the PHP of {@code index_cron} has OPcache's file cache.
 *
 * @param lastRun the report of the last scheduled run on any node
 */
record FileCacheChecks(Configuration configuration, Map<String, String> environment, Optional<Extensions> lastRun) {
    private static final String NO_EFFECT = "magento.opcache has no effect, because ";
    private static final String BY_HAND = "set the opcache options yourself (docs/reference/magento.md)";

    /**
     * Returns the first fault. Blocks.
     *
     * @param inspection empty if PHP was not started here
     */
    Optional<Finding> check(Optional<Extensions> inspection) {
        Optional<String> command = MagentoModule.whyCommandGetsNoFileCache(configuration);
        if (!configuration.magentoUsesOpcache()) {
            return recommend(command.isPresent() ? BY_HAND : "set magento.opcache: true on every server");
        }
        if (command.isPresent()) {
            return warning(
                    NO_EFFECT + "the command of index_cron " + command.get(),
                    "start PHP directly and without opcache options, or remove the setting and " + BY_HAND);
        }
        if (lacksFileCache(inspection)) {
            return warning(
                    NO_EFFECT + "OPcache is missing or disabled in the PHP of index_cron",
                    "install PHP's opcache extension, and set opcache.enable=1 in the php.ini of the command line");
        }
        Optional<String> directory =
                stateDirectory().flatMap(state -> MagentoModule.whyDirectoryHoldsNoFileCache(configuration, state));
        if (directory.isPresent()) {
            return warning(
                    NO_EFFECT + directory.get(), "give the node's user a writable state directory with free space");
        }
        if (lacksFileCache(lastRun)) {
            return warning(
                    "magento.opcache had no effect in the last scheduled run of index_cron",
                    "set it on every server, reload the nodes and wait a minute; if this warning stays, run doctor on"
                            + " the server of that run, and search its node's log for opcache");
        }
        return Optional.empty();
    }

    private Optional<Finding> recommend(String advice) {
        boolean watches =
                configuration.magento().filter(shop -> !shop.watch().isZero()).isPresent();
        if (!watches || !lacksFileCache(lastRun)) {
            return Optional.empty();
        }
        return warning(
                "the last scheduled run of index_cron had no OPcache file cache, so changes take longer to be indexed",
                advice);
    }

    /**
     * The node's state directory, or empty if it is unknown. A missing default directory counts as unknown, because
     * systemd creates it only when the node first starts.
     */
    private Optional<Path> stateDirectory() {
        Path state = StateFolder.defaultPath(environment, Path.of(System.getProperty("user.home")));
        return Optional.of(state).filter(path -> environment.containsKey("XDG_STATE_HOME") || Files.isReadable(path));
    }

    private static boolean lacksFileCache(Optional<Extensions> report) {
        return report.filter(Extensions::lacksFileCache).isPresent();
    }

    private static Optional<Finding> warning(String what, String advice) {
        return Optional.of(Finding.warning("magento", what, advice));
    }
}
