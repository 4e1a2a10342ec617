package io.github.indexercoordinator.config.crontab;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the conditions in a crontab line: the tests that decide whether its main command runs, as in
 * {@code is-leader && work}. A step is one command of the line.
 */
final class Conditions {
    private static final Pattern TEST =
            Pattern.compile("test|\\[+|[efzp]?grep|pidof|ps|kill|ping6?|nc|mountpoint|findmnt"
                    + "|cmp|diff|expr|which|type|command|ls|stat|pg_isready");

    /** The name of an application's script or task that tests a condition, such as {@code is-leader}. */
    private static final Pattern QUESTION = Pattern.compile("(?i)(is|if|on|only|should|can|has)[-_].*"
            + "|(.*[-_])?(leader|primary)|(is|check)[-_]?(master|leader|primary|active)|(master|leader)[-_]?check");

    /**
     * The name of a script or task that may be either a test or the line's main command, such as {@code check-feed}.
     */
    private static final Pattern CHECK = Pattern.compile("(check|test)[-_].*|.*[-_]check");

    /** A client's argument that only asks whether a server is up. */
    private static final Pattern PROBE = Pattern.compile("(.*/)?(ping|health\\w*)/?");

    private static final Pattern HOST_NAME = Pattern.compile(
            "(?i:\\b(get)?hostname(ctl)?\\b)|\\buname\\s+(-\\w+\\s+)*-(\\w*[na]\\w*|-nodename)|\\$HOST\\s+(!?=|in\\b)");

    private final List<Step> steps;

    Conditions(List<Step> steps) {
        this.steps = steps;
    }

    boolean exist() {
        return lastCondition() >= 0;
    }

    boolean testHostName() {
        return HOST_NAME.matcher(textOfConditions()).find();
    }

    boolean testDate() {
        return textOfConditions().matches("(?s).*\\b(date|cal)\\b.*");
    }

    /** Whether the step handles the failure of the previous one, as {@code alert} does in {@code work || alert}. */
    boolean handlesError(int at) {
        return at > 0
                && steps.get(at - 1).next().equals("||")
                && steps.get(at - 1).isMain()
                && !isTest(at - 1);
    }

    /**
     * The text of the conditions. It includes the assignments before the last condition, which may set the variables
     * that are tested.
     */
    private String textOfConditions() {
        return IntStream.rangeClosed(0, lastCondition())
                .filter(at -> isPartOfTest(at) || steps.get(at).path().matches("|export"))
                .mapToObj(steps::get)
                .flatMap(step -> Stream.concat(step.prefix().stream(), step.words().stream()))
                .collect(Collectors.joining(" "));
    }

    private int lastCondition() {
        return IntStream.range(0, steps.size())
                .filter(at -> isTest(at) && guardsWork(at))
                .max()
                .orElse(-1);
    }

    boolean isPartOfTest(int at) {
        return (steps.get(at).feedsPipe() && at + 1 < steps.size()) ? isPartOfTest(at + 1) : isTest(at);
    }

    private boolean isTest(int at) {
        Step step = steps.get(at);
        if (step.path().equals("case") || step.prefix().stream().anyMatch(word -> word.matches("if|elif"))) {
            return true;
        }
        if (at > 0 && steps.get(at - 1).feedsPipe() && isTest(at - 1)) {
            return true;
        }
        if (at + 1 == steps.size()) {
            return false;
        }
        if (!step.next().matches("&&|\\|\\|")) {
            return steps.get(at + 1).prefix().contains("then");
        }
        // Any program counts as a test if it decides whether the line exits early, before its main command.
        Step following = steps.get(at + 1);
        boolean endsQuietly = following.words().equals(List.of("exit", "0"))
                || (following.path().equals("exit") && step.next().equals("&&"));
        return TEST.matcher(step.name()).matches()
                || asksQuestion(at)
                || step.prefix().contains("!")
                || (step.isMain() && endsQuietly && at + 2 < steps.size());
    }

    private boolean asksQuestion(int at) {
        Step step = steps.get(at);
        List<String> arguments = step.words().stream().skip(1).toList();
        String task = step.task();
        if (QUESTION.matcher(task).matches() || step.path().contains("gethostname")) {
            return true;
        }
        boolean checks = Programs.isClient(step)
                ? arguments.stream().anyMatch(PROBE.asMatchPredicate())
                        && steps.subList(0, at).stream().noneMatch(Programs::isApplication)
                : CHECK.matcher(task).matches();
        return checks && decidesMoreThanAReport(at);
    }

    /**
     * Whether the step at index {@code check} guards other work than a monitoring ping or an alert. If it does not,
     * that step is itself the line's main command.
     */
    private boolean decidesMoreThanAReport(int check) {
        boolean reachesPastSemicolon =
                steps.stream().skip(check).anyMatch(step -> step.path().equals("exit") || blocksOpenedBy(step) > 0);
        return IntStream.range(check + 1, steps.size())
                .takeWhile(at -> reachesPastSemicolon || !endsList(at - 1, check))
                .filter(at -> Programs.isWork(steps.get(at)) && !Programs.isMonitoringPing(steps.get(at)))
                .anyMatch(at -> !steps.get(at - 1).next().equals("||") || !Programs.maySendAlert(steps.get(at)));
    }

    /**
     * Whether the test decides if the line's main command runs. In {@code [ -f env ] && . env; work}, it guards only a
     * preparatory step.
     */
    private boolean guardsWork(int test) {
        boolean isChained = steps.get(test).next().matches("&&|\\|\\|");
        int openBlocks = isChained ? 0 : 1;
        for (int at = test + 1; at < steps.size(); at++) {
            Step step = steps.get(at);
            if (step.isMain() || step.path().equals("exit")) {
                return true;
            }
            openBlocks += blocksOpenedBy(step);
            openBlocks -= step.path().matches("fi|esac|done|}") ? 1 : 0;
            if (openBlocks <= 0 && (!isChained || endsList(at, test))) {
                break;
            }
        }
        // If the line has no other main command, a step such as ". job.sh" or "echo > FILE" counts as one.
        return test + 1 < steps.size()
                && IntStream.range(0, steps.size())
                        .noneMatch(at -> Programs.isWork(steps.get(at)) && !isPartOfTest(at));
    }

    /** Whether a semicolon follows the step, outside any parentheses that were opened after the test. */
    private boolean endsList(int at, int test) {
        return steps.get(at).next().equals(";")
                && steps.get(at).nesting() <= steps.get(test).nesting();
    }

    private static int blocksOpenedBy(Step step) {
        return (int) Stream.concat(step.prefix().stream(), Stream.of(step.path()))
                .filter(word -> word.matches("\\{|if|case|do"))
                .count();
    }
}
