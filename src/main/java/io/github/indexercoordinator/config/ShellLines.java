package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.command.DefaultShell;
import io.github.indexercoordinator.config.command.Shell;
import io.github.indexercoordinator.config.command.ShellExpansions.Quoting;
import io.github.indexercoordinator.config.command.ShellLine;
import io.github.indexercoordinator.config.command.ShellVariables.Use;
import io.github.indexercoordinator.config.host.NodeVariables;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Chooses the shell of each job's shell line, and checks that the shell will have a value for each {@code ${NAME}}. */
record ShellLines(Values values, Substitution substitution, Purpose purpose) {
    private static final Pattern SET_FOR_EACH_RUN =
            Pattern.compile("INDEXER_(ID|RUN_ID|TRIGGER_ID|ATTEMPT|FENCE|LOCK_KEY|LOCK_OWNER|MARK)|PWD|PPID");
    private static final Pattern SET_BY_BASH =
            Pattern.compile("RANDOM|SECONDS|LINENO|E?UID|HOSTNAME|PIPESTATUS|BASH|BASHPID|BASH_VERSION");
    private static final Pattern SYNTAX_IN_VALUE = Pattern.compile("['\"\\\\$`;&|<>(){}\\n]|(?<!\\S)[~#]");
    private static final Pattern EXPANSION_IN_VALUE = Pattern.compile("`|\\$(?:[({]|[A-Z_]++\\b)");
    private static final Pattern OPERATOR_IN_DEFAULT = Pattern.compile("^[^'\"\\\\`(]*[;&|<>]");

    /** The job's program and arguments, with {@code {indexer}} not yet replaced. */
    List<String> command(String job) {
        List<String> words = values.of(job, Schema.COMMAND);
        String path = values.origin(job, Schema.COMMAND);
        Shell written = values.of(job, Schema.SHELL);
        if (!values.isShellLine(path) || words.isEmpty()) {
            return words;
        }
        String line = words.get(words.size() - 1);
        if (values.has(values.origin(job, Schema.SHELL))) {
            return written.command(line);
        }
        DefaultShell choice = DefaultShell.of(line.replace("{indexer}", job), values.of(job, Schema.SUCCESS_CODES));
        choice.refusal().ifPresent(reason -> reject(path, reason));
        // The choice is recorded as the job's setting, so that the hash, a reload and "config show" include it.
        return values.of(job, Schema.SHELL, choice.shell()).command(line);
    }

    /**
     * Checks the references in the job's shell line, and returns the variables that can be checked only once its env
     * files have been read.
     *
     * @param own the job's {@code env}
     */
    List<String> checkVariables(String job, List<String> command, Map<String, String> own) {
        String path = values.origin(job, Schema.COMMAND);
        if (!values.isShellLine(path) || values.place(path).isVariable()) {
            return List.of();
        }
        boolean isBash = !ShellLine.usesPosixShell(command);
        boolean hasEnvFile = !values.of(job, Schema.ENV_FILE).isEmpty();
        Set<String> deferred = new TreeSet<>();
        for (Use use : substitution.usesIn(path)) {
            String name = use.name();
            Optional<String> fault = whyNotExpanded(use, own).or(() -> whyNotAsWritten(use, own));
            boolean needsValue = use.fallback().isEmpty()
                    && !use.isSetByLine()
                    && !SET_FOR_EACH_RUN.matcher(name).matches()
                    && !(isBash && SET_BY_BASH.matcher(name).matches());
            if (fault.isPresent()) {
                reject(path, fault.get());
            } else if (needsValue && hasEnvFile && !own.containsKey(name)) {
                deferred.add(name);
            } else if (needsValue) {
                whyNoValue(name, own).ifPresent(reason -> reject(path, reason));
            }
        }
        return List.copyOf(deferred);
    }

    private static Optional<String> whyNotExpanded(Use use, Map<String, String> own) {
        String name = use.name();
        String start = "the shell would not expand ${" + name + "}";
        if (use.quoting() == Quoting.LITERAL) {
            return Optional.of(start + " where it stands, as in single quotes, after a backslash or in a quoted"
                    + " here-document; put it in double quotes, or write $${" + name + "} to pass on that text");
        }
        if (NodeVariables.isPrivate(name) && !own.containsKey(name) && !use.isSetByLine()) {
            return Optional.of(start + ", because jobs do not inherit that variable; use a different name in the line,"
                    + " and set it with env: { NAME: \"${" + name + "}\" }");
        }
        if (name.equals("indexer") && use.fallback().isEmpty()) {
            return Optional.of(start + ", because {indexer} is the job's name; remove the $, or rename the variable");
        }
        return Optional.empty();
    }

    /**
     * Finds a value or default that is meant as shell syntax, which the shell would pass to the program as text. A secret
     * is not meant as syntax, unless it is a list of options.
     */
    private Optional<String> whyNotAsWritten(Use use, Map<String, String> own) {
        String name = use.name();
        if (use.isSetByLine()) {
            return Optional.empty();
        }
        String inherited = substitution
                .valueOf(name)
                .filter(value -> !own.containsKey(name)
                        && !SET_FOR_EACH_RUN.matcher(name).matches())
                .filter(value -> !SecretRules.isSecretName(name) || value.matches("(?s)-.*\\s.*"))
                .orElse("");
        if (EXPANSION_IN_VALUE.matcher(inherited).find()) {
            return Optional.of("the value of ${" + name + "} contains a command or a variable, which the shell does not"
                    + " expand again; write \"$${" + name + ":?}\" to pass the value as it is, or write"
                    + " command: [sh, -c, 'LINE'] to run it as code");
        }
        boolean hasSyntax = SYNTAX_IN_VALUE.matcher(inherited).find()
                || use.fallback().filter(OPERATOR_IN_DEFAULT.asPredicate()).isPresent();
        if (use.quoting() != Quoting.UNQUOTED || !hasSyntax) {
            return Optional.empty();
        }
        return Optional.of(
                "the value of ${" + name + "} contains quotes or other shell syntax, which the shell does not"
                        + " interpret in a variable; put the reference in double quotes to pass the value as it is, or write"
                        + " command: [sh, -c, 'LINE'] to run it as code");
    }

    private Optional<String> whyNoValue(String name, Map<String, String> own) {
        Optional<String> value = Optional.ofNullable(own.get(name)).or(() -> substitution.valueOf(name));
        String start = "environment variable " + name;
        if (value.isEmpty()) {
            return Optional.of(start + " is not set; set it for the node, in env or in an envFile, write ${" + name
                    + ":-default}, or write $${" + name + "} if a script that the line reads sets it");
        }
        return value.filter(String::isBlank)
                .map(blank -> start + " is empty; give it a value, or write ${" + name + ":-} if it may be empty");
    }

    private void reject(String path, String text) {
        values.faultIf(purpose.needs(Schema.COMMAND), path, text);
    }
}
