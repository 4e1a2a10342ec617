package io.github.indexercoordinator.config.command;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Recognizes application schedulers that lose work if they run as a job: they run only the tasks of the current minute,
 * start them in the background, or never exit. Schedulers that catch up on missed tasks, as in WordPress and TYPO3, can
 * be jobs.
 */
public final class Schedulers {
    private static final List<Task> TASKS = List.of(
            new Task(".*", "(schedule[rs]?|cron(s|jobs?|-manager)?):(run|work)|\\w+:crons:run|run:scheduler"),
            new Task("yii(\\.php)?|craft", "(schedule[rs]?|cron)/(run|listen)"),
            new Task("spark", "tasks:run"),
            new Task("console", "ts:run|oro:cron|(scheduler|cron):start"),
            new Task("grav|airflow", "scheduler"),
            new Task("celery", "beat"));
    private static final Pattern SCRIPT = Pattern.compile("jobby(\\.php)?|scheduler\\.php|scheduler_cron\\.sh");
    private static final Pattern INTERPRETER = Pattern.compile("(ea-)?php[\\d.]*(-cli)?|\\$\\{?PHP.*|(ba|da)?sh");
    private static final Pattern OPTION = Pattern.compile("-.*|[\\w.]+=.*|.*\\.ini");
    private static final Pattern TAKES_TEXT = Pattern.compile("echo|printf|logger|[efpz]?grep|pkill|sed|awk");

    /** With these options, a scheduler runs a single task or only prints its tasks. */
    private static final Pattern OTHER_MODE = Pattern.compile("--(task|jobs|details|help)(=.*)?");

    private Schedulers() {}

    /**
     * A subcommand ({@code name}) that starts a scheduler if the command also names a matching program
     * ({@code console}).
     */
    private record Task(Pattern console, Pattern name) {
        Task(String console, String name) {
            this(Pattern.compile(console), Pattern.compile(name));
        }
    }

    /** The name of the scheduler that a single command starts, if any. */
    public static Optional<String> in(List<String> words) {
        List<String> programs = words.stream().map(CommandWarnings::program).toList();
        if (words.isEmpty() || TAKES_TEXT.matcher(programs.get(0)).matches() || losesNothing(words, programs)) {
            return Optional.empty();
        }
        if (String.join(" ", programs).matches("(.* )?cake(\\.php)? scheduler? run( .*)?")) {
            return Optional.of("cake schedule run");
        }
        return script(programs).or(() -> task(words, programs));
    }

    /** The warning that explains why this scheduler must not be a job. */
    public static String warning(String name) {
        return warning(name, "");
    }

    static String warning(String name, String firstStep) {
        return name + " is a scheduler: as a job, one long task makes it skip the others, and its"
                + " background processes are killed; " + firstStep + "leave its line in the crontab"
                + CommandWarnings.GUIDE;
    }

    private static boolean losesNothing(List<String> words, List<String> programs) {
        String text = String.join(" ", words);
        // In this form, Magento runs only the indexers, and in the foreground.
        boolean onlyIndexers = text.matches(".* --group[= ]index\\b.*") && text.contains("standaloneProcessStarted=1");
        return onlyIndexers
                || programs.contains("typo3")
                || programs.contains("typo3cms")
                || words.stream().anyMatch(OTHER_MODE.asMatchPredicate());
    }

    private static Optional<String> script(List<String> programs) {
        boolean isRun = true;
        for (String program : programs) {
            if (isRun && SCRIPT.matcher(program).matches()) {
                return Optional.of(program);
            }
            if (!OPTION.matcher(program).matches()) {
                isRun = INTERPRETER.matcher(program).matches();
            }
        }
        return Optional.empty();
    }

    private static Optional<String> task(List<String> words, List<String> programs) {
        return TASKS.stream()
                .filter(task -> programs.stream().anyMatch(task.console().asMatchPredicate()))
                .flatMap(task -> words.stream().filter(task.name().asMatchPredicate()))
                .findFirst();
    }
}
