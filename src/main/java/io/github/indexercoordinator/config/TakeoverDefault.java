package io.github.indexercoordinator.config;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The default of {@code earlyTakeover}, which lets a restarted node free the locks of runs that died with its previous
 * process. The default is true only for Magento's own commands, whose work is known to happen in local processes and in
 * the database of {@code env.php}.
 *
 * @param root the Magento root directory; empty if the default is false for all jobs
 */
record TakeoverDefault(Optional<Path> root) {
    /**
     * Evaluates the conditions that are the same for all jobs.
     *
     * @param root empty unless {@code mysql.uri} comes from this shop's {@code env.php}
     * @param commands the commands of all jobs
     */
    static TakeoverDefault of(Optional<Path> root, Collection<List<String>> commands) {
        // The words before update-views.php are also used to start the PHP scripts of indexers' runs. If they contain
        // more than PHP and its options, those runs may do their work outside this server.
        boolean local = commands.stream()
                .filter(command -> command.contains(IndexerSettings.UPDATE_VIEWS))
                .allMatch(command ->
                        PhpCommand.isPlain(command.subList(0, command.indexOf(IndexerSettings.UPDATE_VIEWS))));
        return new TakeoverDefault(root.filter(shop -> local));
    }

    boolean isOnFor(
            String job, List<String> command, String directory, Map<String, String> variables, List<String> envFiles) {
        // A different directory, an env file or a MAGENTO_DC_ variable can select a different database.
        return root.filter(shop -> directory.equals(shop.toString()) || directory.equals(shop + "/"))
                .filter(shop -> envFiles.isEmpty()
                        && variables.keySet().stream().noneMatch(name -> name.startsWith("MAGENTO_DC_")))
                .filter(shop -> job.equals(MagentoReader.INDEX_CRON)
                        ? command.contains(IndexerSettings.UPDATE_VIEWS)
                        : reindexes(job, command, shop))
                .isPresent();
    }

    private static boolean reindexes(String indexer, List<String> command, Path shop) {
        int name = command.indexOf("indexer:reindex");
        return name > 0
                && command.contains(indexer)
                && Stream.of("", "./", shop + "/")
                        .anyMatch(path -> command.get(name - 1).equals(path + "bin/magento"))
                && (name == 1 || PhpCommand.isPlain(command.subList(0, name - 1)));
    }
}
