package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.config.IndexerSettings;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A parsed Magento command that builds indexes: {@code indexer:reindex} or {@code cron:run}. The output of
 * {@code cron:run} does not show what it has built, but it leaves the same {@code working} marks when it is killed.
 *
 * @param before the words before the command's name, such as {@code bin/magento}
 * @param options the words after the name that are not indexer ids
 * @param ids the named indexers; empty if the command rebuilds all indexers or is {@code cron:run}
 */
public record ReindexCommand(List<String> before, String name, List<String> options, Set<String> ids) {
    private static final String REINDEX = "indexer:reindex";
    private static final String CRON = "cron:run";
    private static final Pattern INDEX_GROUP = Pattern.compile("--group[= ]index( |$)");
    private static final Pattern PHP = Pattern.compile("php[^/]*$");
    private static final Pattern ID = Pattern.compile(IndexerSettings.ID_PATTERN);

    /** Parses a command; empty unless it contains {@code indexer:reindex} or {@code cron:run}. */
    public static Optional<ReindexCommand> in(List<String> words) {
        return Stream.of(REINDEX, CRON)
                .filter(words::contains)
                .findFirst()
                .map(name -> of(words, name, words.indexOf(name)));
    }

    private static ReindexCommand of(List<String> words, String name, int at) {
        List<String> before = List.copyOf(words.subList(0, at));
        List<String> after = List.copyOf(words.subList(at + 1, words.size()));
        if (name.equals(CRON)) {
            return new ReindexCommand(before, name, after, Set.of());
        }
        Set<String> ids =
                new LinkedHashSet<>(after.stream().filter(ReindexCommand::isId).toList());
        List<String> options = after.stream().filter(word -> !isId(word)).toList();
        return new ReindexCommand(before, name, options, ids);
    }

    private static boolean isId(String word) {
        return !word.startsWith("-") && ID.matcher(word).matches();
    }

    /**
     * Whether this is {@code indexer:reindex}, whose result can be judged from its output and Magento's indexer states.
     */
    boolean isReindex() {
        return name.equals(REINDEX);
    }

    /** Whether this is {@code cron:run} for the {@code index} group. */
    boolean runsIndexCronGroup() {
        return name.equals(CRON)
                && INDEX_GROUP.matcher(String.join(" ", options)).find();
    }

    /**
     * The words that start PHP the way this command does; empty unless {@code bin/magento} directly precedes the
     * command's name.
     *
     * @param standard used if the command does not name an interpreter
     */
    Optional<List<String>> interpreter(List<String> standard) {
        if (before.isEmpty() || !before.get(before.size() - 1).endsWith("bin/magento")) {
            return Optional.empty();
        }
        List<String> words = new ArrayList<>(before.subList(0, before.size() - 1));
        if (words.stream().noneMatch(PHP.asPredicate())) {
            words.addAll(standard);
        } else if (words.get(words.size() - 1).equals("-f")) {
            words.remove(words.size() - 1);
        }
        return Optional.of(words);
    }

    /** The command that prints the status of the same indexers. */
    List<String> status() {
        return new ReindexCommand(before, "indexer:status", List.of(), ids).words();
    }

    List<String> words() {
        List<String> words = new ArrayList<>(before);
        words.add(name);
        words.addAll(options);
        words.addAll(ids);
        return words;
    }

    /**
     * Returns this command for only these indexers. It is unchanged if it names no indexers, or if the argument is
     * empty.
     */
    ReindexCommand only(Set<String> some) {
        return ids.isEmpty() || some.isEmpty() ? this : new ReindexCommand(before, name, options, some);
    }

    /** Returns this command with additional indexers. It is unchanged if it names no indexers. */
    ReindexCommand and(Set<String> more) {
        Set<String> all = new LinkedHashSet<>(ids);
        if (!ids.isEmpty()) {
            all.addAll(more);
        }
        return new ReindexCommand(before, name, options, all);
    }
}
