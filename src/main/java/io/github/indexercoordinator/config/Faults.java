package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.command.Shell;
import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.config.yaml.Place;
import io.github.indexercoordinator.config.yaml.RawValue;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Collects the errors and warnings of a configuration, so that all are reported together. Not thread-safe. */
final class Faults {
    private static final Pattern QUOTED = Pattern.compile("(?s)[\"\\[].*[\"\\]…]");

    /** Limits the memory for a mistake that an alias repeats in every job. */
    private static final int MAX_WARNINGS = 5_000;

    private record Fault(Place place, String path, String text) {}

    private final Set<Fault> faults = new LinkedHashSet<>();
    private final Set<String> unreadIncludes = new LinkedHashSet<>();
    private final Map<RawValue, Consumer<Shell>> lineChecks = new HashMap<>();
    private final Set<String> paths = new HashSet<>();
    private final Set<String> underJobs = new HashSet<>();
    private final Set<Warning> warnings = new LinkedHashSet<>();

    /** Adds an error for a key, or for the file if the path is empty. Repeats are ignored. */
    void add(Place place, String path, String text) {
        paths.add(path);
        faults.add(new Fault(place, path, listsNoMore() ? "" : text));
    }

    /** Whether the text of a further error would be dropped, so that it need not be worked out. */
    boolean listsNoMore() {
        return faults.size() >= Limits.LISTED_ERRORS;
    }

    void add(Place place, String path, InvalidValueException cause) {
        add(cause.placeOr(place), path, String.valueOf(cause.getMessage()));
    }

    /**
     * Adds the errors of included files that could not be read. They are listed first, because they can cause other
     * errors.
     */
    void addUnreadIncludes(ConfigurationException cause) {
        cause.faults().forEach(fault -> unreadIncludes.add(PrintableText.escaped(fault)));
    }

    /** Adds a warning, and prefixes its message with the location and the key. */
    void warn(Place place, String path, Warning warning) {
        if (warning.kind() == Warning.Kind.OTHER && warnings.size() >= MAX_WARNINGS) {
            return;
        }
        String message = PrintableText.escaped(place + ": " + asWritten(path) + ": " + warning.message());
        warnings.add(new Warning(warning.kind(), warning.path(), message, warning.correction()));
    }

    /** Defers a check of a shell line, because a later key, another file or a variable may set its shell. */
    void checkOnceShellIsKnown(RawValue line, Consumer<Shell> check) {
        lineChecks.merge(line, check, Consumer::andThen);
    }

    void checkLine(RawValue line, Shell shell) {
        lineChecks.getOrDefault(line, none -> {}).accept(shell);
    }

    /** Adds warnings about no particular line, which are listed first. */
    void warnFirst(List<Warning> general) {
        List<Warning> others = warnings();
        warnings.clear();
        warnings.addAll(general);
        warnings.addAll(others);
    }

    /** Makes messages show this job's keys under "jobs", as the file has them, instead of "indexers". */
    void showUnderJobs(String job) {
        underJobs.add(Schema.INDEXERS + "." + job);
    }

    String asWritten(String path) {
        boolean renamed = underJobs.contains(path) || underJobs.contains(path.replaceFirst("\\.[^.]*$", ""));
        return renamed ? Schema.JOBS + path.substring(Schema.INDEXERS.length()) : path;
    }

    List<Warning> warnings() {
        return List.copyOf(warnings);
    }

    /** Whether this key has an error. Callers use this to avoid reporting further errors that follow from it. */
    boolean hasErrorFor(String path) {
        return paths.contains(path);
    }

    /** Whether this file has an error in a top-level section, or one that concerns the whole file. */
    boolean hasErrorInSection(Place file, String section) {
        return faults.stream()
                .filter(fault -> fault.place().name().equals(file.name()))
                .anyMatch(fault -> fault.path().isEmpty() || (fault.path() + ".").startsWith(section + "."));
    }

    boolean isEmpty() {
        return faults.isEmpty() && unreadIncludes.isEmpty();
    }

    /**
     * Throws if any error was added.
     *
     * @param partial what could be read despite the errors; its secrets are masked in the messages
     */
    void throwIfAny(Configuration partial) throws ConfigurationException {
        if (!isEmpty()) {
            Redactor redactor = new Redactor(partial, Map.of());
            Stream<String> listed = faults.stream()
                    .limit(Limits.LISTED_ERRORS)
                    .sorted(Comparator.comparing(Fault::place))
                    .map(fault -> line(fault, redactor, partial.settings().references()));
            Stream<String> lines = faults.size() > Limits.LISTED_ERRORS
                    ? Stream.concat(listed, Stream.of("there are more errors; correct these first"))
                    : listed;
            throw new ConfigurationException(
                    Stream.concat(unreadIncludes.stream(), lines).toList(),
                    areCausedByIncludes(partial) ? Optional.of(withMaskedWarnings(partial)) : Optional.empty());
        }
    }

    /**
     * Whether all errors come from included files. Errors in {@code after} count as such, because the main file may
     * name a job that is missing only because its file is invalid.
     */
    private boolean areCausedByIncludes(Configuration partial) {
        List<String> included = partial.settings().sources().stream()
                .skip(1)
                .map(file -> file.path().toString())
                .toList();
        Predicate<Fault> isIncluded =
                fault -> included.contains(fault.place().name()) || fault.path().equals(Schema.INCLUDE.path());
        return (!unreadIncludes.isEmpty() || faults.stream().anyMatch(isIncluded))
                && faults.stream().allMatch(isIncluded.or(fault -> fault.path().endsWith("." + Schema.AFTER.name())));
    }

    /**
     * Masks secrets in the warnings. A warning may show a corrected command, which can contain any of the
     * configuration's secrets.
     */
    static Configuration withMaskedWarnings(Configuration configuration) {
        List<Warning> all = configuration.settings().warnings();
        if (all.stream().allMatch(warning -> warning.correction().isEmpty())) {
            return configuration;
        }
        Redactor redactor = new Redactor(configuration, Map.of());
        return configuration.withWarnings(all.stream()
                .map(warning -> warning.message() + PrintableText.escaped(redactor.redact(warning.correction())))
                .toList());
    }

    /**
     * Formats an error. Only quoted input is masked, so that a password such as "redis" does not garble the message.
     */
    private String line(Fault fault, Redactor redactor, List<Substitution.Reference> references) {
        boolean usesSecret = references.stream()
                .anyMatch(reference -> reference.path().equals(fault.path())
                        && !reference.secrets().isEmpty());
        String text = QUOTED.matcher(usesSecret ? Redactor.withoutRejectedValue(fault.text()) : fault.text())
                .replaceAll(quoted -> Matcher.quoteReplacement(redactor.redact(quoted.group())));
        return PrintableText.escaped(
                fault.place() + ": " + (fault.path().isEmpty() ? "" : asWritten(fault.path()) + ": ") + text);
    }
}
