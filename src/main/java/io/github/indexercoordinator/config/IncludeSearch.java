package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.yaml.Place;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Finds and reads the files that {@code include} names. A file or directory that cannot be read is an error, because
 * skipping it would remove its jobs.
 */
record IncludeSearch(Values values, List<String> globs) {
    private static final Pattern WILDCARD = Pattern.compile("[*?\\[{]");
    private static final Pattern SLASHES = Pattern.compile("/+");
    private static final List<String> EXTENSIONS = List.of(".yaml", ".yml", ".YAML", ".YML", ".Yaml", ".Yml");
    private static final String KEY = Schema.INCLUDE.path();

    /**
     * Reads the files of each glob, sorted by name. Each is read once, and the main file is never included. Failures
     * are recorded instead of thrown, so that the lock store settings are still loaded and an operator can still stop a
     * job.
     */
    List<ConfigurationFile> read(ConfigurationFile main) {
        List<ConfigurationFile> files = new ArrayList<>();
        try {
            readInto(files, main);
        } catch (ConfigurationException hungOrTooLarge) {
            values.faultInIncludes(hungOrTooLarge);
        }
        return files;
    }

    /** Returns the main file, followed by the files that the active globs match now. An unreadable file has no text. */
    static List<ConfigurationFile> readAgain(ConfigurationFile main, EffectiveSettings active)
            throws ConfigurationException {
        Values discarded = new Values(Document.empty(Place.file(main.path())), new Faults());
        List<String> globs = Objects.requireNonNull(active.byPath().get(KEY)).as(Schema.INCLUDE);
        List<ConfigurationFile> files = new ArrayList<>(List.of(main));
        new IncludeSearch(discarded, globs).readInto(files, main);
        return files;
    }

    private void readInto(List<ConfigurationFile> files, ConfigurationFile main) throws ConfigurationException {
        Set<Path> seen = new HashSet<>(Set.of(identity(main.path())));
        long total = main.bytes();
        for (Path path : find(main.folder())) {
            if (!seen.add(identity(path))) {
                continue;
            }
            ConfigurationFile file = ConfigurationFile.withinLimit(path, () -> readOrReport(path));
            total += file.bytes();
            if (total > Limits.CONFIGURATION_BYTES) {
                throw new ConfigurationException(List.of(path + ": makes the configuration larger than 1 MiB, counting "
                        + main.path() + " and all included files; check what include matches"));
            }
            files.add(file);
        }
    }

    private ConfigurationFile readOrReport(Path path) {
        try {
            return ConfigurationFile.readIncluded(path);
        } catch (ConfigurationException unreadable) {
            values.faultInIncludes(unreadable);
            return new ConfigurationFile(path, "");
        }
    }

    private Set<Path> find(Path folder) throws ConfigurationException {
        Set<Path> found = new LinkedHashSet<>();
        Set<Path> otherExtension = new LinkedHashSet<>();
        for (String glob : globs) {
            found.addAll(expandWithinLimit(folder, glob));
            if (WILDCARD.matcher(glob).find() && glob.matches("(?i).*\\.ya?ml")) {
                String stem = glob.substring(0, glob.lastIndexOf('.'));
                for (String extension : EXTENSIONS) {
                    otherExtension.addAll(expandWithinLimit(folder, stem + extension));
                }
            }
        }
        otherExtension.stream()
                .filter(path -> !found.contains(path))
                .forEach(path ->
                        values.warn(KEY, "does not match " + path + ", so its jobs do not run; check its extension"));
        return found;
    }

    private List<Path> expandWithinLimit(Path folder, String glob) throws ConfigurationException {
        // Rejects an invalid path, which would silently match nothing. Wildcards are removed first, because a Path on
        // Windows cannot contain them.
        var unused = Path.of(glob.replaceAll("[*?]", ""));
        String beforeWildcard = WILDCARD.split(glob, 2)[0];
        int end = beforeWildcard.replace(File.separatorChar, '/').lastIndexOf('/') + 1;
        Path start = folder.resolve(glob.substring(0, end));
        String rest = glob.substring(end).replace(File.separatorChar, '/');
        return ConfigurationFile.withinLimit(start + File.separator + rest, () -> expand(start, rest));
    }

    private List<Path> expand(Path start, String glob) {
        List<Path> paths = List.of(start);
        boolean afterWildcard = false;
        for (String part : SLASHES.splitAsStream(glob).toList()) {
            List<Path> next = new ArrayList<>();
            boolean wildcard = WILDCARD.matcher(part).find();
            for (Path parent : paths) {
                if (afterWildcard && Files.isRegularFile(parent)) {
                    continue;
                }
                if (wildcard && !afterWildcard && Files.notExists(parent)) {
                    values.noteMissingInclude(parent);
                }
                if (wildcard) {
                    next.addAll(list(parent, part));
                } else if (!afterWildcard || !Files.notExists(parent.resolve(part), LinkOption.NOFOLLOW_LINKS)) {
                    next.add(parent.resolve(part));
                }
            }
            afterWildcard |= wildcard;
            paths = next;
        }
        return paths;
    }

    /**
     * Lists the directory's entries that match the glob. As in a shell, a wildcard does not match a leading dot, so
     * editors' temporary files are ignored.
     */
    private List<Path> list(Path directory, String glob) {
        if (Files.notExists(directory)) {
            values.warn(KEY, "the directory " + directory + " does not exist, so no job is read from it");
            return List.of();
        }
        List<Path> matches = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
            entries.forEach(matches::add);
        } catch (PatternSyntaxException e) {
            values.fault(KEY, "has a [ or { that is not closed; write a glob such as jobs.d/*.yaml");
        } catch (IOException | DirectoryIteratorException e) {
            values.fault(KEY, directory + " is not a directory that this user can read");
        }
        return matches.stream()
                .filter(path -> glob.startsWith(".")
                        || !String.valueOf(path.getFileName()).startsWith("."))
                .sorted()
                .toList();
    }

    private static Path identity(Path file) throws ConfigurationException {
        return ConfigurationFile.withinLimit(file, () -> realPath(file));
    }

    private static Path realPath(Path file) {
        try {
            return file.toRealPath();
        } catch (IOException reportedWhenRead) {
            return file;
        }
    }
}
