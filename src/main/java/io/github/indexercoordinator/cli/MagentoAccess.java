package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.Installation;
import io.github.indexercoordinator.config.OperatorGroup;
import io.github.indexercoordinator.config.ThisUser;
import java.util.List;

/** Keeps a command from working with fewer jobs or lock stores than the nodes, because its user sees less of Magento. */
final class MagentoAccess {
    private MagentoAccess() {}

    static void requireAllJobs(Configuration configuration) throws ConfigurationException {
        for (String warning : configuration.warnings()) {
            if (warning.startsWith(Installation.UNREADABLE) && discovers(configuration)) {
                throw refusal(warning + ", so jobs may be missing;"
                        + " give this user the same access to Magento's files as a deployment user");
            }
        }
    }

    /** An installation without the operators' group only gets the warning, because its scripts may rely on that. */
    static void requireAllStores(Configuration configuration) throws ConfigurationException {
        if (configuration.warnings().containsAll(List.of(Installation.NO_DATABASE, Installation.COMPUTED_DATABASE))
                && OperatorGroup.of(configuration).isPresent()) {
            throw refusal(Installation.COMPUTED_DATABASE + ", so a lock store may be missing;"
                    + " give this user the variables and files that env.php reads, or set mysql.uri");
        }
    }

    /**
     * The warnings that a command prints. Root never runs Magento, so it is not warned that it could not.
     *
     * @param quiet whether to leave out the warning that also appears during a MySQL outage
     */
    static List<String> warnings(Configuration configuration, boolean quiet) {
        return configuration.warnings().stream()
                .filter(warning -> warning.equals(Installation.NO_DATABASE)
                        || (warning.startsWith(Installation.NOT_LISTED) && !quiet && !ThisUser.isRoot()))
                .toList();
    }

    private static boolean discovers(Configuration configuration) {
        return configuration.magento().filter(magento -> magento.discover()).isPresent();
    }

    private static ConfigurationException refusal(String reason) {
        return new ConfigurationException(List.of(reason));
    }
}
