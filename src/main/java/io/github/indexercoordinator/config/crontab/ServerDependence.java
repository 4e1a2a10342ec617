package io.github.indexercoordinator.config.crontab;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the signs that a line's effect depends on the server that runs it: a condition, or a system tool. */
final class ServerDependence {
    private static final Pattern TEST =
            Pattern.compile("test|\\[+|[efzp]?grep|pidof|ps|kill|ping6?|nc|mountpoint|findmnt"
                    + "|cmp|diff|expr|which|type|command|ls|stat|pg_isready");

    /** The name of an application's script or task that answers a question. */
    private static final Pattern QUESTION = Pattern.compile("(?i)(is|if|on|only|should|can|has)[-_].*"
            + "|(.*[-_])?(leader|primary)|(is|check)[-_]?(master|leader|primary|active)|(master|leader)[-_]?check");

    /** Such a script or task may also be the work itself. */
    private static final Pattern CHECK = Pattern.compile("(check|test)[-_].*|.*[-_]check");

    /** A client's argument that only asks whether a server is up. */
    private static final Pattern PROBE = Pattern.compile("(.*/)?(ping|health\\w*)/?");

    private static final Pattern HOST_NAME = Pattern.compile(
            "(?i:\\b(get)?hostname(ctl)?\\b)|\\buname\\s+(-\\w+\\s+)*-(\\w*[na]\\w*|-nodename)|\\$HOST\\s+(!?=|in\\b)");

    /** In the name of an application's script or task. */
    private static final Pattern MAINTENANCE =
            Pattern.compile("(?i)rotate|watchdog|supervisor|monitor|restart|respawn|keep.?alive|deploy");

    /** They say nothing about the work of a line that also has an application. */
    private static final Pattern HARMLESS =
            Pattern.compile("date|cat|logger|mailx?|sendmail|mutt|shuf|expr|yes|wait|trap|ulimit");

    private static final Pattern CLIENT = Pattern.compile("curl|wget|lynx|e?links|w3m|fetch|http|GET"
            + "|mysql\\w*|mariadb[\\w-]*|psql|pg_\\w+|vacuumdb|reindexdb|sqlite3?|sqlplus|sqlcmd|mongo\\w*"
            + "|redis-cli|clickhouse-client|influx");
    private static final Pattern SYSTEM_FILE = Pattern.compile("(/usr)?/(sbin|lib|lib64|libexec|share)/.*|/etc/.*");
    private static final Pattern ON_SEARCH_PATH = Pattern.compile("((/usr|/usr/local|/snap)?/s?bin/)?[\\w.+-]+");
    private static final Pattern SCRIPT = Pattern.compile(".*\\.(sh|bash|php|phar|py|rb|pl|js)");

    private final List<Step> steps;

    ServerDependence(String line) {
        steps = Step.of(line);
    }

    /** Whether a test decides if the work runs. */
    boolean hasCondition() {
        return lastCondition() >= 0;
    }

    boolean testsHostName() {
        return HOST_NAME.matcher(textOfConditions()).find();
    }

    boolean testsDate() {
        return textOfConditions().matches("(?s).*\\b(date|cal)\\b.*");
    }

    /** Whether it starts a system tool or a watchdog, or has no application at all, as in {@code echo > FILE}. */
    boolean mayMaintainServer() {
        List<Step> programs = IntStream.range(0, steps.size())
                .filter(at -> isWork(steps.get(at)))
                .filter(at -> !isSystemTool(steps.get(at))
                        || !isFilter(at)
                        || steps.get(at).name().equals("xargs"))
                .mapToObj(steps::get)
                .toList();
        return programs.isEmpty()
                || programs.stream().anyMatch(step -> isSystemTool(step) || isNamedAsMaintenance(step));
    }

    /** The first program that is not a test, a preparation or an error handler. An application takes precedence. */
    Optional<Step> work() {
        List<Step> programs = IntStream.range(0, steps.size())
                .filter(at -> isWork(steps.get(at)) && !isPartOfTest(at) && !handlesError(at))
                .mapToObj(steps::get)
                .toList();
        return programs.stream()
                .filter(step ->
                        !isSystemTool(step) && !CLIENT.matcher(step.name()).matches())
                .findFirst()
                .or(() -> programs.stream().findFirst());
    }

    /** As {@code alert} in {@code work || alert}. */
    private boolean handlesError(int at) {
        return at > 0
                && steps.get(at - 1).next().equals("||")
                && steps.get(at - 1).isMain()
                && !isTest(at - 1);
    }

    private static boolean isNamedAsMaintenance(Step step) {
        return step.words().stream()
                .limit(CLIENT.matcher(step.name()).matches() ? 0 : 2)
                .map(JobNames::baseName)
                .anyMatch(MAINTENANCE.asPredicate());
    }

    /** As {@code gzip} in {@code dump | gzip}. */
    private boolean isFilter(int at) {
        return at > 0 && steps.get(at - 1).feedsPipe();
    }

    static boolean isSystemTool(Step step) {
        if (step.isInterpreted()
                || step.isFramework()
                || CLIENT.matcher(step.name()).matches()) {
            return false;
        }
        return SYSTEM_FILE.matcher(step.path()).matches()
                || (ON_SEARCH_PATH.matcher(step.path()).matches()
                        && !SCRIPT.matcher(step.path()).matches());
    }

    /** Includes the steps before the last condition, which may set the variables that it tests. */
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

    private boolean isPartOfTest(int at) {
        return (steps.get(at).feedsPipe() && at + 1 < steps.size()) ? isPartOfTest(at + 1) : isTest(at);
    }

    private boolean isTest(int at) {
        Step step = steps.get(at);
        if (step.path().equals("case") || step.prefix().stream().anyMatch(word -> word.matches("if|elif"))) {
            return true;
        }
        if (isFilter(at) && isTest(at - 1)) {
            return true;
        }
        if (at + 1 == steps.size()) {
            return false;
        }
        if (!step.next().matches("&&|\\|\\|")) {
            return steps.get(at + 1).prefix().contains("then");
        }
        // Any program is a test if it decides whether the line ends quietly before its work.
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
        String task =
                step.isFramework() && !arguments.isEmpty() ? arguments.get(0).replaceFirst(".*:", "") : step.name();
        if (QUESTION.matcher(task).matches() || step.path().contains("gethostname")) {
            return true;
        }
        boolean checks = CLIENT.matcher(step.name()).matches()
                ? arguments.stream().anyMatch(PROBE.asMatchPredicate())
                : CHECK.matcher(task).matches();
        // A check that is followed only by a monitoring ping or an error handler is the line's work.
        return checks
                && step.next().equals("&&")
                && steps.subList(0, at).stream().noneMatch(ServerDependence::isApplication)
                && IntStream.range(at + 1, steps.size())
                        .takeWhile(later -> !steps.get(later - 1).next().equals("||"))
                        .anyMatch(later -> isApplication(steps.get(later)));
    }

    private static boolean isApplication(Step step) {
        return isWork(step) && !CLIENT.matcher(step.name()).matches();
    }

    private static boolean isWork(Step step) {
        return step.isMain() && !HARMLESS.matcher(step.name()).matches();
    }

    /** In {@code [ -f env ] && . env; work}, the test guards only a preparation. */
    private boolean guardsWork(int test) {
        boolean isChained = steps.get(test).next().matches("&&|\\|\\|");
        int openBlocks = isChained ? 0 : 1;
        for (Step step : steps.subList(test + 1, steps.size())) {
            if (step.isMain() || step.path().equals("exit")) {
                return true;
            }
            openBlocks += (int) Stream.concat(step.prefix().stream(), Stream.of(step.path()))
                    .filter(word -> word.matches("\\{|if|case|do"))
                    .count();
            openBlocks -= step.path().matches("fi|esac|done|}") ? 1 : 0;
            if (openBlocks <= 0
                    && (!isChained
                            || (step.next().equals(";")
                                    && step.nesting() <= steps.get(test).nesting()))) {
                break;
            }
        }
        // Without any other work, a step such as ". job.sh" or "echo > FILE" is the work.
        return test + 1 < steps.size()
                && IntStream.range(0, steps.size()).noneMatch(at -> isWork(steps.get(at)) && !isPartOfTest(at));
    }
}
