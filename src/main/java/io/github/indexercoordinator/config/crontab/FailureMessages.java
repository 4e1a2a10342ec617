package io.github.indexercoordinator.config.crontab;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recognizes a line that reacts to a failure and then succeeds, as in {@code work || echo failed}. Such a line relies on
 * cron's mail as the alert.
 */
final class FailureMessages {
    private static final Pattern TEST = Pattern.compile("\\[\\[?|test|case");
    private static final Pattern SAVED_EXIT_CODE = Pattern.compile("(?<!\\w)(\\w++)=\"?\\$\\?");
    private static final Pattern TESTS_FOR_SUCCESS = Pattern.compile("[^!]* (-eq 0|==? 0|-l[et] \\d+)\\b.*");

    private FailureMessages() {}

    static Optional<String> warning(String line) {
        List<Step> steps = Step.of(line);
        if (endsWithMessage(steps)) {
            return Optional.of("the message after || turns a failure into a success;"
                    + " to report the failure, write || { echo …; exit 1; }");
        }
        if (testsWithoutFailing(line, steps)) {
            return Optional.of("the line tests for a failure, but then succeeds;"
                    + " to report the failure, write WORK || { echo …; exit 1; }");
        }
        return Optional.empty();
    }

    private static boolean endsWithMessage(List<Step> steps) {
        boolean prints = false;
        for (int at = steps.size() - 1; at > 0; at--) {
            Step step = steps.get(at);
            if (Programs.onlyPrints(step)) {
                prints = true;
            } else if (!text(step).matches("}|exit 0|true")) {
                return false;
            }
            if (prints && steps.get(at - 1).next().equals("||")) {
                return true;
            }
        }
        return false;
    }

    /** Whether the line branches on an exit code, and no later step passes the failure on. */
    private static boolean testsWithoutFailing(String line, List<Step> steps) {
        List<String> codes = Stream.concat(
                        Stream.of("$?"), SAVED_EXIT_CODE.matcher(line).results().map(saved -> "$" + saved.group(1)))
                .toList();
        boolean hasAlternative = false;
        boolean onlyReports = true;
        for (int at = steps.size() - 1; at >= 0; at--) {
            Step step = steps.get(at);
            if (text(step).matches("(?s)false|exit (?!0$).*")) {
                return false;
            }
            hasAlternative |= step.next().equals("||");
            if (testsExitCode(step, codes)) {
                boolean isBranch = step.prefix().contains("if") || step.path().equals("case");
                boolean continuesAfterFailure = step.next().equals("&&")
                        && !TESTS_FOR_SUCCESS.matcher(text(step)).matches();
                return isBranch || hasAlternative || continuesAfterFailure;
            }
            if (step.prefix().containsAll(List.of("if", "!"))) {
                return onlyReports && step.isMain();
            }
            onlyReports &= Programs.onlyPrints(step)
                    || Programs.maySendAlert(step)
                    || text(step).matches("fi|exit 0|true");
        }
        return false;
    }

    private static boolean testsExitCode(Step step, List<String> codes) {
        return TEST.matcher(step.path()).matches()
                && step.words().stream()
                        .map(word -> word.replaceAll("[{}]", ""))
                        .anyMatch(codes::contains);
    }

    private static String text(Step step) {
        return String.join(" ", step.words());
    }
}
