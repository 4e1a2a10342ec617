package io.github.indexercoordinator.magento.install;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Warning;
import io.github.indexercoordinator.config.host.FileContent;
import io.github.indexercoordinator.config.host.NewFile;
import io.github.indexercoordinator.config.host.UntrustedFile;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the indexers of an installation and their groups. Magento's list of indexers is cached, because
 * {@code indexer:info} takes a second or more. If that command fails, the cached list is used, or else the modules'
 * declarations.
 *
 * @param folder the directory of the cache
 * @param asRoot whether this process runs as root, in which case it never runs {@code indexer:info} and writes no cache
 * @param insists whether to run {@code indexer:info} even if the cache is current, and to fail if that command fails
 * @param mentioned words from the command line, which may name an indexer that a setting has just enabled
 * @param warnings receives the warnings for the operator
 */
public record IndexerSearch(
        BoundedProcess process,
        Path folder,
        boolean asRoot,
        boolean insists,
        Set<String> mentioned,
        List<Warning> warnings) {
    private static final Duration CACHE_LIFETIME = Duration.ofHours(1);
    private static final Pattern LINE = Pattern.compile("(" + IndexerSettings.ID_PATTERN + ") +(\\S.*)");

    /**
     * Maps the id of each indexer to its group, if it has one. Blocks.
     *
     * @throws IOException if {@code insists} is set and {@code indexer:info} fails
     */
    public Map<String, Optional<String>> find(Path root, List<String> program, IndexerGraph graph) throws IOException {
        Path magento = root.resolve("bin/magento");
        if (FileContent.isDenied(magento) || (Files.exists(magento) && !Files.isReadable(magento))) {
            warnings.add(DeclaredIndexers.unreadable(magento));
        }
        Map<String, String> groups = graph.groups();
        Map<String, Optional<String>> found = new LinkedHashMap<>();
        for (String id : ids(root, program, graph)) {
            if (!graph.ids().contains(id)) {
                warnings.add(Warning.of("magento.discover: no etc/indexer.xml declares the indexer " + id
                        + "; it is added to the group " + IndexerGraph.CATALOG + " as a precaution"));
                groups.put(id, IndexerGraph.CATALOG);
            }
            found.put(id, Optional.ofNullable(groups.get(id)));
        }
        return found;
    }

    private List<String> ids(Path root, List<String> program, IndexerGraph graph) throws IOException {
        Path file = CachedList.file(folder, root);
        Optional<CachedList> last = CachedList.read(file);
        if (last.isPresent() && isCurrent(last.get(), file, graph)) {
            return last.get().ids();
        }
        if (asRoot) {
            return withoutMagento("root does not start bin/magento, because other users can modify it", last, graph);
        }
        try {
            List<String> ids = info(program, root);
            keep(file, new CachedList(graph.toString(), ids));
            return ids;
        } catch (IOException failure) {
            if (insists) {
                throw failure;
            }
            return withoutMagento(String.valueOf(failure.getMessage()), last, graph);
        }
    }

    /**
     * Whether the cached list may be used. Unchanged declarations are not enough, because store settings can enable and
     * disable indexers.
     */
    private boolean isCurrent(CachedList last, Path file, IndexerGraph graph) {
        return !insists
                && last.declared().equals(graph.toString())
                && System.currentTimeMillis() - file.toFile().lastModified() < CACHE_LIFETIME.toMillis()
                && mentioned.stream().filter(graph.ids()::contains).allMatch(last.ids()::contains);
    }

    private List<String> withoutMagento(String why, Optional<CachedList> last, IndexerGraph graph) {
        warnings.add(Warning.of(
                Warning.Kind.INDEXERS_NOT_LISTED,
                "magento.discover: cannot list Magento's indexers (" + why + "); "
                        + (last.isPresent() ? "using the cached list" : "using the modules' declarations")));
        return last.map(CachedList::ids).orElseGet(() -> List.copyOf(graph.ids()));
    }

    private void keep(Path file, CachedList found) {
        try {
            found.write(file);
        } catch (IOException e) {
            warnings.add(
                    Warning.of("magento.discover: " + file + " cannot be written, so Magento is asked at every start"));
        }
    }

    /** Runs {@code indexer:info}, and returns the ids in Magento's order. */
    private List<String> info(List<String> program, Path root) throws IOException {
        // The path must be absolute, because a relative one is resolved against this process's working directory, not
        // the child's.
        List<String> command = new ArrayList<>(program.subList(0, program.size() - 1));
        command.add(
                root.resolve(program.get(program.size() - 1)).toAbsolutePath().toString());
        command.add("indexer:info");
        List<String> ids = idsIn(process.ask(command, root));
        if (ids.isEmpty()) {
            throw new IOException("indexer:info listed no indexers");
        }
        return ids;
    }

    /** Parses the lines in the format {@code %-40s %s}. Other lines, such as PHP warnings, are ignored. */
    private static List<String> idsIn(String output) {
        return output.lines()
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .filter(line -> line.group().equals("%-40s %s".formatted(line.group(1), line.group(2))))
                .map(line -> line.group(1))
                .distinct()
                .toList();
    }

    /**
     * The cached list of indexers. It is used while it is current, and as a fallback if Magento cannot be asked.
     *
     * @param declared the modules' declarations at the time of the listing
     * @param ids the indexers that Magento listed
     */
    private record CachedList(String declared, List<String> ids) {
        /** The cache file of an installation. Several installations can share the folder. */
        static Path file(Path folder, Path root) {
            String name = UUID.nameUUIDFromBytes(
                            root.toAbsolutePath().toString().getBytes(StandardCharsets.UTF_8))
                    .toString();
            return folder.resolve("indexers-" + name + ".json");
        }

        /** Reads the cache file; empty if it is missing, unreadable or malformed. */
        static Optional<CachedList> read(Path file) {
            try {
                JsonObject json = new JsonObject(UntrustedFile.read(file));
                List<String> ids = json.getJsonArray("ids").stream()
                        .map(String.class::cast)
                        .toList();
                return Optional.of(new CachedList(json.getString("declared"), ids));
            } catch (IOException | DecodeException | ClassCastException | NullPointerException none) {
                return Optional.empty();
            }
        }

        void write(Path file) throws IOException {
            Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
            JsonObject json = new JsonObject().put("declared", declared).put("ids", new JsonArray(ids));
            Path draft = NewFile.write(file, json.encode());
            try {
                // Atomic, so that no reader sees a partial file.
                Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(draft);
            }
        }
    }
}
