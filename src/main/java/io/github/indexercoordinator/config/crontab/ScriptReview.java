package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.command.CommandWarnings;
import io.github.indexercoordinator.config.command.Schedulers;
import io.github.indexercoordinator.config.command.ShellLine;
import io.github.indexercoordinator.config.command.ShellScanner;
import io.github.indexercoordinator.config.command.ShellScanner.Token;
import io.github.indexercoordinator.config.host.FileAccess;
import java.io.File;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Searches a crontab line and the shell scripts that it calls for background processes, application schedulers and
 * queue workers. It executes nothing, and assumes that every branch is taken. An instance represents one shell process.
 */
final class ScriptReview {
    /** These limits end the review of scripts that include themselves or are very complex. */
    private static final int MAX_DEPTH = 16;

    private static final int MAX_TOKENS = 100_000;
    private static final Pattern SUBSTITUTION = Pattern.compile("(?s)(?:\\w+=)?\"?(?:\\$\\((?!\\()|`)(.*)[)`]\"?");

    private final Result result;
    private final ScriptFiles files;
    private final Map<String, List<Token>> functions = new HashMap<>();
    private int backgroundJobs;
    private String exitTrap = "";

    /** The findings and counters that all shell processes of one line share. */
    static final class Result {
        private final Set<File> openScripts = new HashSet<>();
        private final Map<File, List<Token>> scripts = new HashMap<>();
        private boolean leavesWork;
        private boolean startsTimedWorker;
        private Optional<String> scheduler = Optional.empty();
        private int depth;
        private int tokens;

        /** Whether processes can remain after the line has ended. */
        boolean leavesWork() {
            return leavesWork;
        }

        boolean startsTimedWorker() {
            return startsTimedWorker;
        }

        Optional<String> scheduler() {
            return scheduler;
        }
    }

    private ScriptReview(Result result, ScriptFiles files) {
        this.result = result;
        this.files = files;
    }

    /** Reviews a command. Blocks, and finds nothing if the file system does not respond. */
    static Result of(CronCommand command, Map<String, String> variables) {
        ScriptReview shell = new ScriptReview(new Result(), new ScriptFiles(command.directory(), variables));
        try {
            return FileAccess.to("the scripts of crontab line " + command.line().hashCode())
                    .call(() -> {
                        shell.readUntilExit(ShellScanner.scan(command.line()));
                        return shell.result;
                    });
        } catch (FileAccess.NoResponseException unreadable) {
            return new Result();
        }
    }

    private void readUntilExit(List<Token> tokens) {
        read(tokens);
        read(ShellScanner.scan(exitTrap));
        result.leavesWork |= backgroundJobs > 0;
    }

    private void readSubshell(List<Token> tokens) {
        ScriptReview subshell = new ScriptReview(result, files.forSubshell());
        subshell.functions.putAll(functions);
        subshell.readUntilExit(tokens);
    }

    private void read(List<Token> tokens) {
        if (result.depth >= MAX_DEPTH || result.tokens >= MAX_TOKENS) {
            return;
        }
        result.depth++;
        result.tokens += tokens.size();
        for (ScriptParts.Part part : ScriptParts.of(tokens)) {
            switch (part.kind()) {
                case COMMAND -> readCommand(part.tokens());
                case SUBSHELL -> readSubshell(part.tokens());
                case FUNCTION -> functions.put(part.name(), part.tokens());
                case AMPERSAND -> backgroundJobs++;
            }
        }
        result.depth--;
    }

    private void readCommand(List<Token> tokens) {
        List<String> words = new ArrayList<>();
        for (Token token : tokens) {
            Matcher substitution = SUBSTITUTION.matcher(token.text());
            if (substitution.matches()) {
                readSubshell(ShellScanner.scan(substitution.group(1)));
            }
            if (token.isWord()) {
                words.add(token.unquoted());
            } else if (token.text().matches("<[^<&].*") && words.stream().anyMatch(ShellLine::isShell)) {
                words.add(token.unquoted().substring(1).strip());
            }
        }
        ScriptCommand command = ScriptCommand.of(words, files);
        command.prefix().stream()
                .filter(ScriptCommand.ASSIGNMENT.asMatchPredicate())
                .forEach(files::assign);
        if (result.scheduler.isEmpty()) {
            result.scheduler = Schedulers.in(command.words().isEmpty() ? words : command.words())
                    .or(() -> openMage(words));
        }
        if (command.innerLine().isEmpty()) {
            result.startsTimedWorker |= CommandWarnings.isTimedWorker(words);
        }
        follow(command);
    }

    /**
     * Recognizes OpenMage's {@code cron.php}, which starts {@code cron.sh} in the background. Many other applications
     * have a file of that name.
     */
    private Optional<String> openMage(List<String> words) {
        return words.stream()
                .dropWhile(word -> !files.expand(word).matches("(.*/)?php[\\d.]*"))
                .filter(word -> word.matches("(.*/)?cron\\.php"))
                .filter(word -> new File(files.inDirectory(word).getParentFile(), "app/Mage.php").isFile())
                .findFirst()
                .map(word -> "cron.php");
    }

    private void follow(ScriptCommand command) {
        List<String> arguments = command.words().stream().skip(1).toList();
        Optional<String> operand =
                arguments.stream().filter(word -> !word.startsWith("-")).findFirst();
        switch (command.program()) {
            case "cd", "pushd" -> files.changeDirectory(operand.orElse("~"));
            case "wait" -> await(arguments);
            case "disown" -> result.leavesWork |= backgroundJobs > 0;
            case "eval" -> read(ShellScanner.scan(String.join(" ", arguments)));
            case ".", "source" ->
                operand.flatMap(files::argument).map(this::tokensOf).ifPresent(this::read);
            case "trap" -> {
                if (arguments.contains("EXIT") || arguments.contains("0")) {
                    exitTrap = operand.orElse("");
                }
            }
            case "$1", "$@", "$*" -> List.copyOf(functions.keySet()).forEach(this::callFunction);
            default -> call(command);
        }
    }

    private void await(List<String> arguments) {
        if (arguments.equals(List.of("$!"))) {
            backgroundJobs = Math.max(0, backgroundJobs - 1);
        } else {
            backgroundJobs = 0;
        }
    }

    private void call(ScriptCommand command) {
        result.leavesWork |= command.detaches();
        Optional<String> line = command.innerLine();
        if (functions.containsKey(command.program())) {
            callFunction(command.program());
        } else if (line.isPresent()) {
            readSubshell(ShellScanner.scan(line.get()));
        } else {
            command.file(files).ifPresent(this::readScript);
        }
    }

    private void callFunction(String name) {
        // The function is removed while its body is read, so that a recursive call is skipped.
        List<Token> body = functions.remove(name);
        if (body != null) {
            read(body);
            functions.put(name, body);
        }
    }

    /**
     * Returns a script's tokens. Each file is read only once, because a script calls programs such as {@code echo} many
     * times.
     */
    private List<Token> tokensOf(File file) {
        return result.scripts.computeIfAbsent(
                file, unread -> ShellScanner.scan(ScriptFiles.read(unread).orElse("")));
    }

    private void readScript(File script) {
        if (!tokensOf(script).isEmpty() && result.openScripts.add(script)) {
            new ScriptReview(result, files.forScript(script)).readUntilExit(tokensOf(script));
            result.openScripts.remove(script);
        }
    }
}
