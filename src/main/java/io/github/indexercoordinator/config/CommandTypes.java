package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.command.Shell;
import io.github.indexercoordinator.config.command.ShellLine;
import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.config.yaml.RawValue;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The value types of commands and their environment variables. */
final class CommandTypes {

    private static final Pattern VARIABLE_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

    private static final Pattern BARE_REFERENCE = Pattern.compile("\\$([A-Za-z_][A-Za-z0-9_]*)");

    private CommandTypes() {}

    /** A program and its arguments. */
    static ValueType<List<String>> command() {
        return new ValueType<>(ValueType.Form.JSON_LIST, CommandTypes::command, String::valueOf);
    }

    /** A job's command: a program and its arguments, a shell line, or an empty list for a job without a command. */
    static ValueType<List<String>> jobCommand() {
        return new ValueType<>(ValueType.Form.JSON_LIST, CommandTypes::jobCommand, String::valueOf);
    }

    private static List<String> jobCommand(RawValue given) throws InvalidValueException {
        if (given instanceof RawValue.Scalar line && ShellLine.isShellLine(line.text())) {
            Types.refuseNul(line.text());
            return Shell.SH.command(line.text());
        }
        if (given instanceof RawValue.Scalar blank && blank.text().isBlank()) {
            throw new InvalidValueException("is empty; write a shell line, or [] for a job that only exec runs");
        }
        return given instanceof RawValue.Items list && list.items().isEmpty() ? List.of() : command(given);
    }

    /** A command's environment variables. The values may be secret, so only the names are shown. */
    static ValueType<Map<String, String>> variables() {
        return new ValueType<>(
                ValueType.Form.JSON_MAP,
                CommandTypes::variables,
                map -> map.keySet().toString());
    }

    private static List<String> command(RawValue given) throws InvalidValueException {
        if (given instanceof RawValue.Scalar program
                && !program.text().isBlank()
                && !ShellLine.isShellLine(program.text())) {
            return List.of(program.text());
        }
        if (!(given instanceof RawValue.Items list)
                || list.items().isEmpty()
                || list.items().get(0).isEmpty()) {
            throw new InvalidValueException(
                    "must be a list of a program and its arguments, such as [bin/magento, --version];"
                            + " for a shell line, write [sh, -c, 'LINE']");
        }
        for (String item : list.items()) {
            Types.refuseNul(item);
        }
        return list.items();
    }

    private static Map<String, String> variables(RawValue given) throws InvalidValueException {
        if (!(given instanceof RawValue.Entries map)) {
            throw new InvalidValueException("must be a map of names and values, such as { NAME: value }");
        }
        for (Map.Entry<String, String> entry : map.entries().entrySet()) {
            checkVariable(entry.getKey());
            Types.refuseNul(entry.getValue());
            if (entry.getKey().equals("PATH")) {
                checkPath(entry.getValue());
            }
        }
        return map.entries();
    }

    /**
     * Rejects an unexpanded {@code $NAME} in PATH. It would name a directory that does not exist, and commands would
     * fail to start without a useful error.
     */
    private static void checkPath(String path) throws InvalidValueException {
        Matcher bare = BARE_REFERENCE.matcher(path);
        if (bare.find()) {
            throw new InvalidValueException(bare.group() + " is not expanded in PATH; write ${" + bare.group(1) + "}");
        }
    }

    private static void checkVariable(String name) throws InvalidValueException {
        if (!VARIABLE_NAME.matcher(name).matches()) {
            throw new InvalidValueException(Types.quote(name) + " cannot be the name of an environment variable");
        }
        if (name.startsWith("INDEXER_") || name.startsWith("COORDINATOR_")) {
            throw new InvalidValueException(name + " is reserved: the node sets INDEXER_* and removes COORDINATOR_*");
        }
    }
}
