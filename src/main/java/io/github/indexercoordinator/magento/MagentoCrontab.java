package io.github.indexercoordinator.magento;

import io.github.indexercoordinator.config.host.UntrustedFile;
import io.github.indexercoordinator.magento.install.ModuleFolders;
import io.github.indexercoordinator.magento.install.XmlFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Builds the crontab lines that run every Magento cron group except {@code index}. Executes none of the shop's code.
 */
record MagentoCrontab(Path root) {
    private static final String COMMAND = "Console/Command/CronCommand.php";
    private static final String JOBS = "etc/crontab.xml";

    /**
     * Returns a single line if this Magento supports {@code --exclude-group}. Otherwise returns one line for each
     * group, which works in every version.
     *
     * @throws IOException if a module cannot be read, because a missing line would stop that group's jobs
     */
    List<String> lines() throws IOException {
        String program = String.join(" ", MagentoInstallations.program(root));
        String start = "* * * * * cd " + quote(root.toString()) + " && " + program + " cron:run ";
        return canExcludeGroups()
                ? List.of(start + "--exclude-group=index")
                : otherGroups().stream()
                        .map(group -> start + "--group=" + quote(group))
                        .toList();
    }

    /**
     * Whether {@code cron:run} has {@code --exclude-group}, which Magento 2.4.7 added. Checks the source code, because
     * the version number can mislead for forks and patched shops.
     */
    private boolean canExcludeGroups() throws IOException {
        List<String> sources = new ArrayList<>();
        for (Path module : new ModuleFolders(root).with(COMMAND)) {
            sources.add(UntrustedFile.read(module.resolve(COMMAND)));
        }
        sources.removeIf(source -> !source.contains("namespace Magento\\Cron\\"));
        return !sources.isEmpty() && sources.stream().allMatch(source -> source.contains("'exclude-group'"));
    }

    private Set<String> otherGroups() throws IOException {
        Set<String> groups = new LinkedHashSet<>(List.of("default", "consumers"));
        for (Path module : new ModuleFolders(root).with(JOBS)) {
            XmlFile.children(XmlFile.root(module.resolve(JOBS)), "group")
                    .forEach(group -> groups.add(group.getAttribute("id")));
        }
        groups.removeAll(Set.of("index", ""));
        return groups;
    }

    /** Cron reads an unescaped % as a line break, even within quotes. */
    private static String quote(String word) {
        return word.matches("[\\w./-]+")
                ? word
                : "'" + word.replace("'", "'\\''").replace("%", "\\%") + "'";
    }
}
