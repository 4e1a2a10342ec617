package io.github.indexercoordinator.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.config.host.CallerLocale;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.FileContent;
import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.config.yaml.Place;
import io.github.indexercoordinator.config.yaml.RawValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the {@code NAME=value} lines of a job's {@code envFile}. Nothing is expanded or executed. Errors give the
 * line's number and never its text, which may be a secret.
 */
public final class EnvFile {
    private static final Pattern IGNORED =
            Pattern.compile("[\\h\\n\\x{FEFF}]++|#[^\\n]*+|(export(\\h++\\w++)++|set [-+]a)\\h*+\\n");
    private static final Pattern NAME = Pattern.compile("(?:export\\h++)?([A-Za-z_]\\w*+)\\h*+=\\h*+");
    private static final Pattern SINGLE_QUOTED = Pattern.compile("'((?:[^']++|'\\\\''|'\"'\"')*+)'");
    private static final Pattern DOUBLE_QUOTED = Pattern.compile("(?s)\"((?:[^\"\\\\]++|\\\\.)*+)\"");
    private static final Pattern UNQUOTED = Pattern.compile("(?!['\"“”„‘’])((?:\\h*+(?!(?<=\\h)#)[^\\h\\n]++)*+)");
    private static final Pattern END = Pattern.compile(";?\\h*+(?:#[^\\n]*+)?\\n");

    private static final Pattern SEVERAL = Pattern.compile("export\\h++\\w++=[^\\s'\"]*+\\h++\\w++=");

    /** Linux limits each environment variable to 128 KiB, including the = and the terminating NUL. */
    private static final int MAX_BYTES = 128 * 1024 - 2;

    private static final Pattern REFERENCE = Pattern.compile("(?<!\\\\)\\$\\{");
    private static final String USE_MASK_FILE = ". If the application reads this file itself, use maskFile instead";

    private final Path file;
    private final String text;
    private final Matcher match;
    /** The numbers of the lines whose values contain a reference to a variable, which is not expanded. */
    private final List<Integer> references = new ArrayList<>();

    private int at;
    private int line = 1;

    private EnvFile(Path file, String content) {
        this.file = file;
        text = content.replaceAll("\\r\\n?", "\n") + "\n";
        match = IGNORED.matcher(text).useTransparentBounds(true);
    }

    /**
     * The contents of a job's env files.
     *
     * @param variables the variables of all files; a later definition overrides an earlier one
     * @param warnings about values that an application would read differently; they never contain a value
     */
    public record Content(Map<String, String> variables, List<String> warnings) {}

    /** Reads all of a job's env files. Blocks for a limited time. */
    public static Content read(IndexerSettings job) throws IOException {
        Map<String, String> variables = new LinkedHashMap<>();
        List<String> warnings = new ArrayList<>();
        List<Path> files = job.policy().envFiles().stream()
                .map(Path.of(job.directory())::resolve)
                .map(Path::normalize)
                .toList();
        for (String name : job.policy().envFiles()) {
            Path file = Path.of(job.directory()).resolve(name);
            EnvFile parser = open(file);
            parser.addTo(variables);
            if (!parser.references.isEmpty()) {
                warnings.add(MaskFile.places(file, parser.references) + ": ${…} is not expanded, so the job receives it"
                        + " as written; write the value in full, or in single quotes if it is meant literally"
                        + USE_MASK_FILE);
            }
            Path local = file.resolveSibling(file.getFileName() + ".local");
            if (!files.contains(local.normalize()) && exists(local)) {
                warnings.add(file + " is exported without " + local + ", so its values override those of that file;"
                        + " list both" + USE_MASK_FILE);
            }
        }
        return new Content(variables, warnings);
    }

    /**
     * Checks that each {@code ${NAME}} in the job's shell line has a value, now that its env files have been read.
     *
     * @param inherited the node's variables, which those of the files override
     */
    public static void checkRequired(IndexerSettings job, Content files, Map<String, String> inherited)
            throws IOException {
        for (String name : job.policy().requiredVariables()) {
            String ofNode = CallerLocale.inheritedValue(inherited, name).orElse("");
            if (files.variables().getOrDefault(name, ofNode).isBlank()) {
                throw new IOException(String.join(", ", job.policy().envFiles()) + ": the command needs ${" + name
                        + "}, which is not set or empty; give it a value, or write ${" + name
                        + ":-} if it may be empty");
            }
        }
    }

    /**
     * Whether the file exists. Returns false if its file system does not respond, so that a check for a warning cannot
     * fail a run.
     */
    private static boolean exists(Path file) {
        return FileAccess.to(file)
                .start(() -> Files.exists(file))
                .exceptionally(timeout -> false)
                .join();
    }

    private static EnvFile open(Path file) throws IOException {
        byte[] bytes = FileContent.read(file);
        try {
            return new EnvFile(file, FileContent.decode(bytes));
        } catch (IOException undecodable) {
            EnvFile damaged = new EnvFile(file, FileContent.decodeLeniently(bytes));
            throw damaged.error(damaged.text.indexOf(0xFFFD), "is not valid UTF-8; save the file as UTF-8");
        }
    }

    /**
     * The variables that a job would get from this file. Empty if the file is unreadable or invalid, which would fail
     * the job's runs. Blocks.
     */
    public static Optional<Map<String, String>> preview(Path file) {
        Map<String, String> variables = new LinkedHashMap<>();
        try {
            open(file).addTo(variables);
            return Optional.of(variables);
        } catch (IOException refused) {
            return Optional.empty();
        }
    }

    /**
     * Why a job's {@code env} setting would reject this variable; empty if it is valid. The message omits the
     * variable's value.
     */
    public static Optional<String> refusal(String name, String value) {
        try {
            var unused = CommandTypes.variables().read(new RawValue.Entries(Place.variable(name), Map.of(name, value)));
            return Optional.empty();
        } catch (InvalidValueException e) {
            if (value.indexOf('\0') >= 0) {
                return Optional.of("a value must not contain a NUL character");
            }
            return Optional.of(
                    name.equals("PATH")
                            ? "variables in PATH are not expanded; list its directories in full"
                            : "the name is invalid or reserved, as INDEXER_* and COORDINATOR_* are; rename the variable");
        }
    }

    private void addTo(Map<String, String> variables) throws IOException {
        while (at < text.length()) {
            int start = at;
            int startLine = line;
            if (skip(SEVERAL)) {
                throw error(start, "write one variable on each line");
            } else if (skip(NAME)) {
                String name = match.group(1);
                int valueStart = at;
                String value = value();
                if (text.charAt(valueStart) != '\''
                        && REFERENCE.matcher(text).region(valueStart, at).find()) {
                    references.add(startLine);
                }
                Optional<String> refusal = refusal(name, value);
                if (!skip(END) || refusal.isPresent()) {
                    throw error(
                            start, refusal.orElse("text follows the closing quote; check the quotes of this value"));
                }
                if ((name + value).getBytes(UTF_8).length > MAX_BYTES) {
                    throw error(start, "the value is larger than 128 KiB; let the program read it from a file");
                }
                variables.put(name, value);
            } else if (!skip(IGNORED)) {
                throw error(
                        start,
                        "expected NAME=value, with letters, digits and _ in the name; put quotes around a value that has several lines");
            }
        }
    }

    /**
     * Reads a value. Backslash escapes are interpreted only where that is needed to read quoted text as a shell does.
     */
    private String value() throws IOException {
        if (skip(SINGLE_QUOTED)) {
            return match.group(1).replace("'\\''", "'").replace("'\"'\"'", "'");
        }
        if (skip(DOUBLE_QUOTED)) {
            return match.group(1).replaceAll("\\\\([\"\\\\$`])", "$1");
        }
        if (skip(UNQUOTED)) {
            return match.group(1);
        }
        throw error(at, "the quote is not closed, or is typographic; enclose the value in ' or \"");
    }

    private boolean skip(Pattern pattern) {
        boolean found = match.usePattern(pattern).region(at, text.length()).lookingAt();
        if (found) {
            line += (int) match.group().chars().filter(each -> each == '\n').count();
            at = match.end();
        }
        return found;
    }

    private IOException error(int position, String what) {
        long number = 1
                + text.chars()
                        .limit(Math.max(0, position))
                        .filter(each -> each == '\n')
                        .count();
        return new IOException(file + ":" + number + ": " + what);
    }
}
