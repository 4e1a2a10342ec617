package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.Installation;
import io.github.indexercoordinator.config.OperatorGroup;
import io.github.indexercoordinator.config.Warning;
import io.github.indexercoordinator.config.Warning.Kind;
import io.github.indexercoordinator.config.host.ThisUser;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps a command from using fewer jobs or lock stores than the nodes do. That can happen if the command's user has
 * less access to Magento than the nodes' user.
 */
final class MagentoAccess {
    private MagentoAccess() {}

    static void requireAllJobs(Configuration configuration) throws ConfigurationException {
        for (String warning : Warning.in(configuration, Kind.UNREADABLE_MAGENTO_FILE)) {
            if (discovers(configuration)) {
                throw refusal(warning + ", so jobs may be missing;"
                        + " give this user the same access to Magento's files as a deployment user");
            }
        }
    }

    /**
     * Throws if {@code env.php} computes database settings that are incomplete for this user. If the configuration file
     * does not belong to the {@link OperatorGroup}, the command only prints a warning, because existing scripts may
     * rely on it to continue.
     */
    static void requireAllStores(Configuration configuration) throws ConfigurationException {
        if (!Warning.in(configuration, Kind.NO_DATABASE).isEmpty()
                && !Warning.in(configuration, Kind.COMPUTED_DATABASE).isEmpty()
                && OperatorGroup.of(configuration).isPresent()) {
            throw refusal(Installation.COMPUTED_DATABASE + ", so a lock store may be missing;"
                    + " give this user the variables and files that env.php reads, or set mysql.uri");
        }
    }

    /**
     * Returns the warnings that a command prints. Root never runs Magento, so root gets no warning that the indexers
     * could not be listed.
     *
     * @param quiet whether to omit that warning, which also appears during a MySQL outage
     */
    static List<String> warnings(Configuration configuration, boolean quiet) {
        return Stream.concat(
                        Warning.in(configuration, Kind.INDEXERS_NOT_LISTED).stream()
                                .filter(warning -> !quiet && !ThisUser.isRoot()),
                        Warning.in(configuration, Kind.NO_DATABASE).stream())
                .toList();
    }

    private static boolean discovers(Configuration configuration) {
        return configuration.magento().filter(magento -> magento.discover()).isPresent();
    }

    private static ConfigurationException refusal(String reason) {
        return new ConfigurationException(List.of(reason));
    }
}
