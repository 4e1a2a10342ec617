package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.JarText;
import io.vertx.core.Future;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The PHP programs that run the jobs of Magento's {@code index} cron group. They are passed to {@code php -r}, so
 * nothing is installed in the shop.
 */
public enum PhpScript {
    UPDATE_VIEWS(
            IndexerSettings.UPDATE_VIEWS,
            "ExtensionJobs ShopReport PredictedTags WalkerTables PurgeJournal SelectedViews CompleteBatches VersionSet"
                    + " ChangelogTable ViewRecord ViewQueue ViewDependencies RebuildCheckpoint CompletedRebuilds"
                    + " Ids Products Salability ChangelogWalk SearchWrites SearchDocuments BacklogLimits LockWaits"
                    + " RejectedProducts Imports RemovedLinks DatedPrices RepeatedRepair BundleStock SavedStock"
                    + " UnloggedChanges ViewUpdater ViewsRun"),
    BEFORE_REINDEX("before-reindex.php", "VersionSet ChangelogTable RebuildCheckpoint"),
    REINDEX_INVALID(
            "reindex-invalid.php",
            "VersionSet ChangelogTable RebuildCheckpoint SearchWrites RejectedProducts SelectedIndexers InvalidIndexes"),
    EXTENSION_JOBS(IndexerSettings.EXTENSION_JOBS, "ExtensionJobs");

    private static final String BOOTSTRAP = "app/bootstrap.php";
    private static final String HEADER = "<?php\n\ndeclare(strict_types=1);\n";

    private final String file;
    private final String source;

    PhpScript(String file, String classes) {
        this.file = file;
        // The autoloader comes first, because some of the classes implement Magento's interfaces.
        source = "/* %s */ declare(strict_types=1); namespace IndexerCoordinator; require '%s';"
                        .formatted(file, BOOTSTRAP)
                + Stream.of(("Database CatalogCaches Shop CachePurger " + classes).split(" "))
                        .map(name -> read(name + ".php"))
                        .collect(Collectors.joining())
                + read(file);
    }

    private static String read(String file) {
        // Linux limits an argument to 128 KiB, so the indentation is left out.
        return JarText.read("/magento/" + file).replace(HEADER, "").replaceAll("(?m)^ +", "");
    }

    /**
     * Whether Magento's code is in the job's directory, rather than behind a wrapper that runs it elsewhere. Completes on
     * any thread. True if the directory does not respond, so that the start of the job reports that.
     */
    public static Future<Boolean> canRunIn(IndexerSettings job) {
        return Future.fromCompletionStage(FileAccess.to(job.directory())
                        .start(() -> Files.isRegularFile(Path.of(job.directory(), BOOTSTRAP))))
                .otherwise(true);
    }

    /** Replaces the script's name in a configured command with its source. */
    List<String> expand(List<String> command) {
        return command.stream()
                .flatMap(word -> word.equals(file) ? Stream.of("-r", source, "--") : Stream.of(word))
                .toList();
    }

    /** The command that runs this script with the given interpreter. */
    public List<String> command(List<String> php, Collection<String> arguments) {
        return Stream.of(php, expand(List.of(file)), arguments)
                .flatMap(Collection::stream)
                .toList();
    }
}
