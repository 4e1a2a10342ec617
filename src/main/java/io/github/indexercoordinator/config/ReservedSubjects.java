package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import java.util.Optional;

/**
 * The names under which problems of something other than a job are reported, such as {@code redis} or {@code fleet}. A
 * silence applies by name, so it covers both such a subject and a job with the same name.
 */
public final class ReservedSubjects {
    /** The subject of a missing application lock in Magento. No job can have this name. */
    public static final String APPLICATION_LOCK = "magento:application-lock";

    private ReservedSubjects() {}

    /** Describes the subject other than a job that has this name; empty if the name is not reserved. */
    public static Optional<String> meaning(String name, Configuration configuration) {
        return meaning(name, configuration.node(), configuration.magento());
    }

    static Optional<String> meaning(String name, String node, Optional<MagentoSettings> magento) {
        if (name.matches("redis(-[1-7])?|mysql")) {
            return Optional.of("the lock store " + name);
        }
        if (name.matches("cron|cron_jobs")) {
            return magento.filter(MagentoSettings::monitorCron).map(monitored -> "Magento's cron");
        }
        return switch (name) {
            case "deployment" -> Optional.of("deployments");
            case "fleet" -> Optional.of("the whole fleet");
            default -> name.equals(node) ? Optional.of("the node " + node) : Optional.empty();
        };
    }
}
