package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.command.ShellLine;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.FileContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the secrets in a job's {@code maskFile}. Dotenv, Compose, systemd and INI files differ in their comments,
 * escapes and references, so each value is masked in all of the interpretations known here.
 */
public final class MaskFile {
    /** Has no secrets and no warnings. */
    public static final MaskFile NONE = new MaskFile();

    static final List<String> DEFAULT_NAMES =
            List.of(".env", ".env.local", ".env.prod", ".env.prod.local", ".env.production", ".env.production.local");

    /** Short, because a job may work without the default files, even if their file system hangs. */
    private static final Duration DEFAULT_FILES_LIMIT = Duration.ofSeconds(2);

    private static final Pattern IGNORED = Pattern.compile(
            "[\\h\\x{FEFF}]*+(?:(?:[#;]|//).*+|\\[[^\\n]*]|set [-+]a|(?:export\\h++)?[\\w.-]++|export(?:\\h++\\w++)++)?\\h*+\\n",
            Pattern.UNIX_LINES);
    private static final Pattern NAME =
            Pattern.compile("[\\h\\x{FEFF}]*+(?:export\\h++)?([\\p{L}\\w.\\[\\]-]++)\\h*+(?:=|:(?=\\s))\\h*+");
    private static final String END = "[;,]?\\h*+(?:[#;][^\\n]*+)?\\n";
    private static final Pattern QUOTED = Pattern.compile("(?s)(?:"
            + "'((?:[^']++|'\\\\''|'\"'\"')*+)'|'((?:[^'\\\\]++|\\\\.)*+)'"
            + "|\"((?:[^\"\\\\]++|\\\\.)*+)\"|\"([^\"]*+)\"|`([^`]*+)`)" + END);
    private static final Pattern UNQUOTED =
            Pattern.compile("(?!['\"])((?:[^\\\\\\n]++|\\\\(?!\\n[\\w.]+=)\\n|\\\\)*+)\\n");
    private static final Pattern REST_OF_LINE = Pattern.compile("[^\\n]*+\\n");
    private static final Pattern REFERENCE = Pattern.compile("\\$(?:\\{([\\w.]++)(?::?-([^}]*+))?}|(\\w++))");

    /** Limits the expansion of references, which can double a value's length with each line. */
    private static final int MAX_EXPANDED_LENGTH = 8_192;

    /** Limits what all values grow by, because every line of a file can refer to a long value. */
    private static final int MAX_TOTAL_GROWTH = 1 << 18;

    private static final int MAX_PLACES = 5;

    private final Set<String> secrets = new HashSet<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, String> earlier = new HashMap<>();
    private boolean denied;
    private int growth;

    private MaskFile() {}

    /** Reads all of a job's mask files. Never fails, and blocks for a limited time. */
    public static MaskFile read(IndexerSettings job) {
        return job.policy().maskFiles().map(names -> ofNamed(job, names)).orElseGet(() -> ofDefaults(job));
    }

    /** Like {@link #read}, on another thread, for a run that is about to start in the job's directory. */
    public static CompletableFuture<MaskFile> readForRun(IndexerSettings job) {
        if (job.policy().maskFiles().filter(List::isEmpty).isPresent()) {
            return CompletableFuture.completedFuture(NONE);
        }
        return FileAccess.inBackground(
                () -> job.policy().maskFiles().isEmpty() && isHung(job.directory()) ? NONE : read(job));
    }

    /**
     * The start of a command makes the same access, and fails at once after this one has timed out. A hung directory
     * thus costs no more time and threads than it does without mask files.
     */
    private static boolean isHung(String directory) {
        try {
            Path path = Path.of(directory);
            var unused = FileAccess.to(path).call(() -> Files.isDirectory(path));
            return false;
        } catch (FileAccess.NoResponseException | InvalidPathException reportedByTheStart) {
            return true;
        }
    }

    /** The user has not asked for these files, so nothing about them causes a warning. */
    private static MaskFile ofDefaults(IndexerSettings job) {
        Map<Path, byte[]> contents = new ConcurrentSkipListMap<>();
        try {
            Path directory = Path.of(job.directory());
            Optional<String> entered = leadingCd(job);
            // The name includes both directories, so that a hung one does not block the access of other jobs.
            var unused = FileAccess.to("the default mask files in " + directory
                            + entered.map(" and "::concat).orElse(""))
                    .within(DEFAULT_FILES_LIMIT)
                    .call(() -> {
                        readDefaults(directory, contents);
                        entered.ifPresent(path -> readDefaults(directory.resolve(path), contents));
                        return contents;
                    });
        } catch (FileAccess.NoResponseException | InvalidPathException unreadable) {
            // A file that was read before the timeout still counts.
        }
        MaskFile all = new MaskFile();
        contents.forEach(all::add);
        all.warnings.clear();
        return all;
    }

    private static void readDefaults(Path directory, Map<Path, byte[]> contents) {
        for (String name : DEFAULT_NAMES) {
            Path file = directory.resolve(name);
            FileContent.ifRegular(file).ifPresent(bytes -> contents.put(file, bytes));
        }
    }

    /** The directory of a {@code cd} that starts the job's shell line. Variables in it are not expanded. */
    private static Optional<String> leadingCd(IndexerSettings job) {
        return ShellLine.in(job.command())
                .flatMap(line -> ShellLine.commands(line).stream().findFirst())
                .filter(words -> words.size() == 2 && words.get(0).equals("cd"))
                .map(words -> words.get(1));
    }

    private static MaskFile ofNamed(IndexerSettings job, List<String> names) {
        MaskFile all = new MaskFile();
        for (String name : names) {
            try {
                Path file = Path.of(job.directory()).resolve(name);
                all.add(file, FileContent.read(file));
            } catch (IOException | InvalidPathException unreadable) {
                all.denied |= unreadable instanceof FileContent.Unreadable file && file.isDenied();
                all.warnings.add(unreadable.getMessage() + ", so its secrets are not masked");
            }
        }
        return all;
    }

    public Set<String> secrets() {
        return secrets;
    }

    /** Warnings about the files and lines that could not be read. They never quote a file's contents. */
    public List<String> warnings() {
        return warnings;
    }

    /** Whether this user lacks the permission to read one of the files. */
    public boolean wasDenied() {
        return denied;
    }

    /** Formats a file with the first few of these line numbers, such as {@code .env:3, 7}. */
    static String places(Path file, List<Integer> lines) {
        return lines.stream().limit(MAX_PLACES).map(String::valueOf).collect(Collectors.joining(", ", file + ":", ""))
                + (lines.size() > MAX_PLACES ? " and " + (lines.size() - MAX_PLACES) + " more lines" : "");
    }

    private void add(Path file, byte[] content) {
        // A job's output gets the same replacement characters for invalid bytes, so a secret that is not UTF-8 is still
        // found.
        String text = FileContent.decodeLeniently(content).replaceAll("\\r\\n?", "\n") + "\n";
        List<Integer> skipped = new ArrayList<>();
        int line = 1;
        for (int at = 0; at < text.length(); ) {
            int start = at;
            Optional<Matcher> read = match(IGNORED, text, start)
                    .or(() -> match(NAME, text, start).flatMap(name -> addVariable(name.group(1), text, name.end())));
            if (read.isEmpty()) {
                skipped.add(line);
            }
            at = read.or(() -> match(REST_OF_LINE, text, start))
                    .map(Matcher::end)
                    .orElse(text.length());
            line += (int) text.substring(start, at)
                    .chars()
                    .filter(each -> each == '\n')
                    .count();
        }
        if (!skipped.isEmpty()) {
            warnings.add(places(file, skipped)
                    + ": expected NAME=value with closed quotes, so a secret there is not masked");
        }
    }

    /**
     * Records a variable's secrets. Returns the match of its value and the rest of its line; empty if the value is
     * malformed.
     */
    private Optional<Matcher> addVariable(String name, String text, int start) {
        Optional<Matcher> quoted = match(QUOTED, text, start);
        Optional<Matcher> match = quoted.or(() -> match(UNQUOTED, text, start));
        match.ifPresent(found -> {
            String written = Stream.iterate(1, group -> group + 1)
                    .filter(group -> found.group(group) != null)
                    .findFirst()
                    .map(found::group)
                    .orElseThrow();
            List<String> readings = quoted.isPresent() ? ofQuoted(written) : ofUnquoted(written);
            String value = readings.get(0);
            String expanded = growth < MAX_TOTAL_GROWTH ? expand(value) : value;
            growth += Math.max(0, expanded.length() - value.length());
            earlier.put(name, expanded);
            Stream.concat(readings.stream(), Stream.of(expanded))
                    .distinct()
                    .forEach(reading -> secrets.addAll(SecretRules.inVariable(name.replace('.', '_'), reading)));
        });
        return match;
    }

    /** The possible interpretations of a quoted value, with the most common one first. */
    private static List<String> ofQuoted(String written) {
        return List.of(
                written.replaceAll("\\\\([\"\\\\$`])", "$1"),
                written,
                written.replace("'\\''", "'").replace("'\"'\"'", "'").replace("\\'", "'"),
                written.replace("\\\n", "").replace("\\t", "\t").replace("\\r", ""),
                written.replace("$$", "$"));
    }

    private static List<String> ofUnquoted(String written) {
        String joined = written.replace("\\\n", "");
        String withoutComment = joined.split("\\h#", 2)[0].strip();
        return List.of(
                withoutComment,
                written.strip(),
                joined.strip(),
                joined.split("#", 2)[0].strip(),
                joined.split(";", 2)[0].strip(),
                withoutComment.replaceAll("\\\\(.)", "$1"),
                withoutComment.replace("$$", "$"),
                withoutComment.replaceAll("^[“„‘\\h]|[”“’\\h]$", ""));
    }

    private String expand(String value) {
        StringBuilder result = new StringBuilder();
        Matcher reference = REFERENCE.matcher(value);
        while (result.length() <= MAX_EXPANDED_LENGTH && reference.find()) {
            String name = reference.group(1) == null ? reference.group(3) : reference.group(1);
            String otherwise = reference.group(2) == null ? reference.group() : reference.group(2);
            reference.appendReplacement(result, Matcher.quoteReplacement(earlier.getOrDefault(name, otherwise)));
        }
        return result.length() > MAX_EXPANDED_LENGTH
                ? value
                : reference.appendTail(result).toString();
    }

    private static Optional<Matcher> match(Pattern pattern, String text, int start) {
        return Optional.of(pattern.matcher(text).region(start, text.length())).filter(Matcher::lookingAt);
    }
}
