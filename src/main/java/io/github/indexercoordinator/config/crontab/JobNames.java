package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.Redactor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Gives each imported crontab line a readable, unique job name. Arguments that look like secrets are not used in a
 * name.
 */
final class JobNames {
    private static final Pattern VAGUE = Pattern.compile("cron|run|index|main");
    private static final Pattern READABLE =
            Pattern.compile("[A-Za-z][a-z]{1,14}(([:_-][a-z]|[A-Z][a-z])[a-z]{0,14}){0,4}");

    private static final String LOGIN_OPTION = "--[\\w-]*(auth(?!or\\b)|login|cred|pw)[\\w-]*";

    /** Matches two adjacent arguments if the second contains the value of a login option, such as {@code --auth}. */
    private static final Pattern LOGIN = Pattern.compile("(?i)^" + LOGIN_OPTION + " [^-]| " + LOGIN_OPTION + "=");

    private static final int MAX_LENGTH = 50;
    private static final int DESCRIPTION_WORDS = 4;

    private final Set<String> taken = new HashSet<>();
    private final Map<String, Integer> lastNumbers = new HashMap<>();

    /**
     * The number of lines for each base name, which is the name derived from a line's program. {@code occurrences}
     * counts how many of those lines contain each argument.
     */
    private final Map<String, Integer> lines = new HashMap<>();

    private final Map<List<String>, Integer> occurrences = new HashMap<>();

    /**
     * Registers a line. Call this for all lines before naming any, so that lines with the same program get distinct
     * names.
     */
    void expect(String line) {
        String base = baseOf(line);
        lines.merge(base, 1, Integer::sum);
        arguments(line).forEach(word -> occurrences.merge(List.of(base, word), 1, Integer::sum));
    }

    /**
     * Returns a unique name for the line. If several lines start the same program, an argument or else the description
     * distinguishes them.
     */
    String ofLine(String line, String description) {
        String base = baseOf(line);
        int linesWithSameBase = lines.getOrDefault(base, 0);
        Optional<String> detail = arguments(line).stream()
                .filter(word -> occurrences.getOrDefault(List.of(base, word), 0) < linesWithSameBase)
                .reduce((best, word) -> count(base, word) < count(base, best) ? word : best)
                .or(() -> Optional.of(description)
                        .filter(text -> linesWithSameBase > 1 && text.matches("[A-Za-z].*"))
                        .map(text -> String.join(
                                "_",
                                Stream.of(text.split("\\s+", -1))
                                        .limit(DESCRIPTION_WORDS)
                                        .toList())));
        return unique(detail.map(word -> plain(base + "_" + word.replaceAll("(?<=[a-z])(?=[A-Z])", "_")))
                .orElse(base));
    }

    private int count(String base, String word) {
        return occurrences.getOrDefault(List.of(base, word), 0);
    }

    String unique(String wanted) {
        String base =
                wanted + (wanted.matches("redis|mysql|cron|cron_jobs|deployment|fleet|index_cron.*") ? "_job" : "");
        String name = base;
        while (!taken.add(name)) {
            name = base + "_" + (lastNumbers.merge(base, 1, Integer::sum) + 1);
        }
        return name;
    }

    private static Optional<Step> subject(String line) {
        return new ServerDependence(line)
                .work()
                .or(() -> Step.of(line).stream().filter(Step::isMain).findFirst());
    }

    private static String baseOf(String line) {
        return plain(subject(line).map(JobNames::nameOf).orElse(""));
    }

    private static String nameOf(Step step) {
        String path = step.path().split("[\\s(]", 2)[0];
        String program = baseName(path);
        if (VAGUE.matcher(program).matches()) {
            return baseName(path.substring(0, Math.max(0, path.lastIndexOf('/')))) + "_" + program;
        }
        return step.words().stream()
                .skip(1)
                .dropWhile(word -> word.matches("--.*=.*|-[qnvy]+"))
                .limit(1)
                .filter(word -> step.isFramework() && word.matches("[a-z][a-z:_-]*"))
                .findFirst()
                .orElse(program);
    }

    /** The readable words in the line's arguments. The parts of a path or URL are listed last part first. */
    private static List<String> arguments(String line) {
        Optional<Step> step = subject(line);
        List<String> words = new Redactor().command(step.map(Step::words).orElse(List.of()));
        boolean hasTasks = step.filter(Step::isFramework).isPresent();
        List<String> found = new ArrayList<>();
        int operands = 0;
        for (int index = 0; index < words.size(); index++) {
            String argument = words.get(index);
            // The first plain word usually names a task. A later one may be a password, as in -p WORD or USER:WORD,
            // unless it has a file's extension.
            boolean isLaterWord = index > 0 && argument.matches("(?!.*\\.\\w{2,4}$)[\\w:][\\w:.-]*") && operands++ > 0;
            boolean isValue = index > 0 && words.get(index - 1).matches("-\\w+") && !argument.matches("(\\w+:)?/.*");
            boolean isLogin = index > 0
                    && LOGIN.matcher(words.get(index - 1) + " " + argument).find();
            if (argument.matches("-\\w+")
                    || isLaterWord
                    || isValue
                    || isLogin
                    || (!hasTasks && argument.matches("[^/]*:[^/]*"))) {
                continue;
            }
            List<String> parts = Stream.of(argument.replaceFirst("^-+", "")
                            .replaceAll("[?&](job|task|action)=", "/")
                            .replaceAll("[?&][^/?&]*", "")
                            .split("[/=?&\\s]", -1))
                    .map(JobNames::baseName)
                    .filter(READABLE.asMatchPredicate())
                    .toList();
            for (int at = parts.size() - 1; at >= 0; at--) {
                found.add(parts.get(at));
            }
        }
        return found.stream().distinct().toList();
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
