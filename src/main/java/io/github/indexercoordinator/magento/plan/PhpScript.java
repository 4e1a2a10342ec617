package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.host.FileAccess;
import io.vertx.core.Future;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The PHP programs in the jar, which replace Magento's {@code index} cron group and inspect the shop. */
public enum PhpScript {
    UPDATE_VIEWS(IndexerSettings.UPDATE_VIEWS),
    INSPECT_SHOP("inspect-shop.php"),
    REINDEX_INVALID("reindex-invalid.php"),
    EXTENSION_JOBS(IndexerSettings.EXTENSION_JOBS);

    private final String file;

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<String> source;

    PhpScript(String file) {
        this.file = file;
        source = PhpPackage.arguments(file);
    }

    /**
     * Whether Magento's code is in the job's directory, rather than behind a wrapper that runs it elsewhere. Completes
     * on any thread. True if the directory does not respond, so that the job starts and reports the hung mount.
     */
    public static Future<Boolean> canRunIn(IndexerSettings job) {
        return Future.fromCompletionStage(FileAccess.to(job.directory())
                        .start(() -> Files.isRegularFile(Path.of(job.directory(), PhpPackage.BOOTSTRAP))))
                .otherwise(true);
    }

    /** The words before the script in a command that runs one of these scripts; empty for any other command. */
    public static Optional<List<String>> interpreterOf(List<String> command) {
        return Stream.of(values())
                .map(script -> Collections.indexOfSubList(command, script.source))
                .filter(start -> start >= 0)
                .findFirst()
                .map(start -> command.subList(0, start));
    }

    /** The words before the script in the command of {@code index_cron}. */
    public static List<String> interpreterOf(IndexerSettings indexCron) {
        return UPDATE_VIEWS.interpreterIn(indexCron.command());
    }

    /** The words before this script's name in a configured command. */
    List<String> interpreterIn(List<String> command) {
        return List.copyOf(command.subList(0, command.indexOf(file)));
    }

    /** Replaces the script's name in a configured command with the arguments that make PHP run it. */
    List<String> expand(List<String> command) {
        return command.stream()
                .flatMap(word -> word.equals(file) ? source.stream() : Stream.of(word))
                .toList();
    }

    /** The command that runs this script with the given interpreter. */
    public List<String> command(List<String> php, Collection<String> arguments) {
        return Stream.of(php, source, arguments).flatMap(Collection::stream).toList();
    }
}
