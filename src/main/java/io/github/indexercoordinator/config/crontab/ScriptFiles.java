package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.command.ShellLine;
import io.github.indexercoordinator.config.host.UntrustedFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds and reads the scripts that one shell would run, given its directory and variables. Blocks on the file system.
 */
final class ScriptFiles {
    private static final int MAX_BYTES = 128 << 10;
    private static final int LONGEST_WORD = 4096;
    private static final String OWN_PATH = "\\$\\{?(0|BASH_SOURCE(\\[0])?)}?";

    /** The usual ways in which a script finds its own directory, without their quotes. */
    private static final Pattern OWN_DIRECTORY = Pattern.compile("(\\$\\(|`)[^/]{0,40}dirname [^/]{0,40}" + OWN_PATH
            + "(/dev/null|[^/]){0,60}[)`]|\\$\\{(0|BASH_SOURCE)%/\\*}");

    private final Map<String, String> variables;
    private final String scriptDirectory;
    private String directory;

    ScriptFiles(String directory, Map<String, String> variables) {
        this(directory, variables, directory);
    }

    private ScriptFiles(String directory, Map<String, String> variables, String scriptDirectory) {
        this.directory = directory;
        this.variables = new HashMap<>(variables);
        this.scriptDirectory = scriptDirectory;
    }

    ScriptFiles forSubshell() {
        return new ScriptFiles(directory, variables, scriptDirectory);
    }

    ScriptFiles forScript(File script) {
        return new ScriptFiles(directory, variables, String.valueOf(script.getParent()));
    }

    void changeDirectory(String word) {
        directory = inDirectory(word).getPath();
    }

    /** Applies {@code NAME=VALUE}. */
    void assign(String word) {
        String[] parts = word.split("=", 2);
        variables.put(parts[0], expand(parts[1]));
    }

    String expand(String word) {
        if (word.length() > LONGEST_WORD) {
            return word;
        }
        return CronCommand.expand(
                        OWN_DIRECTORY.matcher(word).replaceAll(Matcher.quoteReplacement(scriptDirectory)), variables)
                .replace("\\ ", " ");
    }

    File inDirectory(String word) {
        String path = expand(word);
        return path.startsWith("/") ? new File(path) : new File(directory, path);
    }

    /** The regular file that a command's name refers to. */
    Optional<File> program(String word) {
        if (expand(word).contains("/")) {
            return Optional.of(inDirectory(word)).filter(File::isFile);
        }
        return Stream.of(variables.getOrDefault("PATH", "").split(":", -1))
                .map(folder -> new File(inDirectory(folder), expand(word)))
                .filter(File::isFile)
                .findFirst();
    }

    /** The regular file that the argument of {@code sh} or {@code source} refers to. */
    Optional<File> argument(String word) {
        return Optional.of(inDirectory(word)).filter(File::isFile).or(() -> program(word));
    }

    /** Returns the file's text; empty unless it is a small, readable shell script. */
    static Optional<String> read(File file) {
        if (file.length() > MAX_BYTES) {
            return Optional.empty();
        }
        try {
            return Optional.of(UntrustedFile.read(file.toPath()).replace("\r\n", "\n"))
                    .filter(ScriptFiles::isShellScript);
        } catch (IOException | InvalidPathException unreadable) {
            return Optional.empty();
        }
    }

    /**
     * Whether the text is a shell script. That includes text without a {@code #!} line, which the calling shell runs
     * itself.
     */
    private static boolean isShellScript(String text) {
        if (text.startsWith("#!")) {
            return Stream.of(text.lines().findFirst().orElseThrow().substring(2).split("\\s+"))
                    .anyMatch(ShellLine::isShell);
        }
        return !text.contains("\0") && !text.startsWith("<?");
    }
}
