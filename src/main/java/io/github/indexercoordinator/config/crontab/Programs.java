package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.command.CurlCalls;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Classifies the program of a {@link Step} (one command of a crontab line) by its name and path. */
final class Programs {
    /** Words in the name of a script or task that suggest server maintenance. */
    private static final Pattern MAINTENANCE =
            Pattern.compile("(?i)rotate|watchdog|supervisor|monitor|restart|respawn|keep.?alive|deploy");

    /** Helper programs that do not count as a line's main command. */
    private static final Pattern HARMLESS =
            Pattern.compile("date|cat|logger|mailx?|sendmail|mutt|shuf|expr|yes|wait|trap|ulimit");

    private static final Pattern PRINTS = Pattern.compile("((/usr)?/bin/)?(echo|printf|date|cat|head|tail|logger|tee)");

    private static final Pattern ALERT = Pattern.compile("(?i)alert|notif|mail|slack|pager");
    private static final Pattern LOCK_TOOL =
            Pattern.compile("solo|lockrun|setlock|lckdo|lockf|withlock|with-lock-ex|(dot)?lockfile(-create)?");

    private static final Pattern URL_CLIENT = Pattern.compile("curl|wget|lynx|e?links|w3m|fetch|http|GET");
    private static final Pattern CLIENT = Pattern.compile(URL_CLIENT.pattern()
            + "|mysql\\w*|mariadb[\\w-]*|psql|pg_\\w+|vacuumdb|reindexdb|sqlite3?|sqlplus|sqlcmd|mongo\\w*"
            + "|redis-cli|clickhouse-client|influx");
    private static final Pattern SYSTEM_FILE = Pattern.compile("(/usr)?/(sbin|lib|lib64|libexec|share)/.*|/etc/.*");
    private static final Pattern ON_SEARCH_PATH = Pattern.compile("((/usr|/usr/local|/snap)?/s?bin/)?[\\w.+-]+");
    private static final Pattern SCRIPT = Pattern.compile(".*\\.(sh|bash|php|phar|py|rb|pl|js)");

    private Programs() {}

    /** Whether the step runs a database or HTTP client. */
    static boolean isClient(Step step) {
        return CLIENT.matcher(step.name()).matches();
    }

    static boolean isMonitoringPing(Step step) {
        return isClient(step) && step.words().stream().anyMatch(CurlCalls.MONITORING_URL.asPredicate());
    }

    static boolean onlyPrints(Step step) {
        return PRINTS.matcher(step.path()).matches();
    }

    static boolean maySendAlert(Step step) {
        return URL_CLIENT.matcher(step.name()).matches()
                || ALERT.matcher(step.task()).find();
    }

    /**
     * The locking tool other than {@code flock} that the step runs, as its program or as a wrapper. Its lock applies
     * only to one server.
     */
    static Optional<String> lockTool(Step step) {
        return Stream.concat(step.prefix().stream(), Stream.of(step.path()))
                .map(JobNames::baseName)
                .filter(LOCK_TOOL.asMatchPredicate())
                .findFirst();
    }

    static boolean isSystemTool(Step step) {
        if (step.isInterpreted() || step.isFramework() || isClient(step)) {
            return false;
        }
        return SYSTEM_FILE.matcher(step.path()).matches()
                || (ON_SEARCH_PATH.matcher(step.path()).matches()
                        && !SCRIPT.matcher(step.path()).matches());
    }

    static boolean isNamedAsMaintenance(Step step) {
        return step.words().stream()
                .limit(isClient(step) ? 0 : 2)
                .map(JobNames::baseName)
                .anyMatch(MAINTENANCE.asPredicate());
    }

    static boolean isApplication(Step step) {
        return isWork(step) && !isClient(step);
    }

    static boolean isWork(Step step) {
        return step.isMain() && !HARMLESS.matcher(step.name()).matches();
    }
}
