package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.command.ShellLine;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Gives each line a readable, unique job name. It uses no argument that could be a secret. */
final class JobNames {
    private static final Pattern PREPARATION = Pattern.compile(
            "cd|test|\\[+|sleep|export|set|umask|mkdir|echo|printf|source|command|\\.|if|fi|for|while|done|}");
    private static final Pattern WRAPPER = Pattern.compile(
            "(?s)\\w+=.*|[-\\d{][^/]*|\\$\\{?(PHP|PYTHON|NICE)[^/]*|then|do|KILL|TERM|.*\\.ini"
                    + "|(\\S*/)?(nice|ionice|timeout|env|exec|nohup|chronic|cronic|bundle|java|npm|php[\\d.]*|python[\\d.]*|perl|ruby|node|(ba|da)?sh)|run");
    private static final Pattern HAS_SUBCOMMANDS =
            Pattern.compile("magento|artisan|console|symfony|manage|rake|rails|drush|wp|occ|yii|n98-magerun2?");
    private static final Pattern VAGUE = Pattern.compile("cron|run|index|main");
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

    /** The commands that do a line's work, each without the wrappers and the interpreter before its program. */
    static List<List<String>> mainCommands(String line) {
        return ShellLine.commands(line).stream()
                .flatMap(words -> ShellLine.in(words).map(JobNames::mainCommands).orElse(List.of(words)).stream())
                .map(words ->
                        words.stream().dropWhile(WRAPPER.asMatchPredicate()).toList())
                .filter(words ->
                        !words.isEmpty() && !PREPARATION.matcher(words.get(0)).matches())
                .toList();
    }

    private static String subject(String line) {
        List<String> words = mainCommands(line).stream().findFirst().orElse(List.of(""));
        String path = words.get(0).split("[\\s(]", 2)[0];
        String program = baseName(path);
        if (VAGUE.matcher(program).matches()) {
            return baseName(path.substring(0, Math.max(0, path.lastIndexOf('/')))) + "_" + program;
        }
        return words.stream()
                .skip(1)
                .dropWhile(word -> word.matches("--.*=.*|-[qnvy]+"))
                .limit(1)
                .filter(word -> HAS_SUBCOMMANDS.matcher(program).matches() && word.matches("[a-z][a-z:_-]*"))
                .findFirst()
                .orElse(program);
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
