package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.command.ShellLine;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Gives each line a readable, unique job name. It uses no argument that could be a secret. */
final class JobNames {
    private static final Pattern PREPARATION =
            Pattern.compile("cd|test|\\[+|sleep|export|set|umask|mkdir|echo|printf|source|\\.|if|for|while");
    private static final Pattern WRAPPER = Pattern.compile(
            "(?s)\\w+=.*|[-$\\d{][^/]*|then|do|(.*/)?(nice|ionice|timeout|env|exec|nohup|chronic|cronic|bundle|php[\\d.]*|python[\\d.]*|perl|ruby|node|(ba|da)?sh)");
    private static final Pattern HAS_SUBCOMMANDS =
            Pattern.compile("magento|artisan|console|symfony|manage|rake|rails|drush|wp|occ|yii|n98-magerun2?");
    private static final int MAX_LENGTH = 50;

    private final Set<String> taken = new HashSet<>();

    String next(String line) {
        String base = plain(subject(line));
        base += base.matches("redis|mysql|cron|cron_jobs|deployment|fleet|index_cron.*") ? "_job" : "";
        String name = base;
        for (int number = 2; !taken.add(name); number++) {
            name = base + "_" + number;
        }
        return name;
    }

    private static String subject(String line) {
        List<String> words = ShellLine.commands(line).stream()
                .map(command ->
                        command.stream().dropWhile(WRAPPER.asMatchPredicate()).toList())
                .filter(command -> !command.isEmpty())
                .min(Comparator.comparing(
                        command -> PREPARATION.matcher(command.get(0)).matches()))
                .orElse(List.of(""));
        if (words.get(0).contains(" ") && words.get(0).length() < line.length()) {
            return subject(words.get(0)); // The line of sh -c.
        }
        String program = baseName(words.get(0));
        return words.size() > 1
                        && HAS_SUBCOMMANDS.matcher(program).matches()
                        && words.get(1).matches("[a-z][a-z:_-]*")
                ? words.get(1)
                : program;
    }

    /** A file's name without its directory and extension. */
    static String baseName(String path) {
        return path.substring(path.lastIndexOf('/') + 1).replaceFirst("(?<=.)\\.\\w+$", "");
    }

    static String plain(String text) {
        String name =
                text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "_").replaceAll("^_|_$", "");
        return name.isEmpty() ? "job" : name.substring(0, Math.min(name.length(), MAX_LENGTH));
    }
}
