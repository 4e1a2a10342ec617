package io.github.indexercoordinator.magento.install;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.config.Warning;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.w3c.dom.Element;

/** Reads the indexer declarations in the {@code etc/indexer.xml} of each enabled module. Executes no PHP code. */
public final class DeclaredIndexers {
    private final IndexerGraph graph = new IndexerGraph();
    private final List<Warning> warnings;

    private DeclaredIndexers(List<Warning> warnings) {
        this.warnings = warnings;
    }

    /**
     * Reads the declarations of the installation in {@code root}.
     *
     * @param warnings receives a warning for each file that cannot be read
     * @throws IOException if the enabled modules cannot be determined
     */
    public static IndexerGraph of(Path root, PhpFiles files, List<Warning> warnings) throws IOException {
        DeclaredIndexers declared = new DeclaredIndexers(warnings);
        Map<String, String> modules = modules(root, files);
        for (Path folder :
                new ModuleFolders(root).with("etc/indexer.xml", denied -> warnings.add(unreadable(denied)))) {
            declared.read(folder, modules);
        }
        return declared.graph;
    }

    private static Map<String, String> modules(Path root, PhpFiles files) throws IOException {
        Path list = root.resolve("app/etc/config.php");
        if (!Files.isReadable(list)) {
            throw new IOException(list + (Files.exists(list) ? " cannot be read by this user" : " does not exist"));
        }
        PhpArray settings = files.readLiterals(list);
        Map<String, String> modules = settings.below("modules");
        if (modules.isEmpty() || !settings.isComplete()) {
            throw new IOException(list + " has no readable module list");
        }
        return modules;
    }

    private void read(Path folder, Map<String, String> modules) {
        try {
            if (enabled(folder, modules)) {
                for (Element indexer : XmlFile.children(XmlFile.root(folder.resolve("etc/indexer.xml")), "indexer")) {
                    declare(indexer);
                }
            }
        } catch (AccessDeniedException denied) {
            warnings.add(unreadable(denied.getFile()));
        } catch (IOException e) {
            warnings.add(Warning.of(e.getMessage() + "; this module's indexer declarations are ignored"));
        }
    }

    private static boolean enabled(Path folder, Map<String, String> modules) throws IOException {
        for (Element module : XmlFile.children(XmlFile.root(folder.resolve("etc/module.xml")), "module")) {
            if (modules.getOrDefault(module.getAttribute("name"), "0").equals("1")) {
                return true;
            }
        }
        return false;
    }

    private void declare(Element indexer) {
        String id = indexer.getAttribute("id");
        if (!id.matches(IndexerSettings.ID_PATTERN)) {
            warnings.add(Warning.of("magento.root: the indexer \"" + Redactor.excerpt(id) + "\" is ignored;"
                    + " an id needs 1 to 64 letters, digits, dots, hyphens or underscores"));
            return;
        }
        Optional<String> shared =
                Optional.of(indexer.getAttribute("shared_index")).filter(index -> !index.isEmpty());
        List<String> needed = XmlFile.children(indexer, "dependencies").stream()
                .flatMap(all -> XmlFile.children(all, "indexer").stream())
                .map(one -> one.getAttribute("id"))
                .toList();
        String view = indexer.getAttribute("view_id");
        graph.declare(id, shared, needed);
        if (ShopDatabase.isName(id) && ShopDatabase.isName(view)) {
            graph.declareView(id, view);
        }
    }

    /** The warning that this user may not see all of the installation's indexers. */
    static Warning unreadable(Object file) {
        return Warning.of(Warning.Kind.UNREADABLE_MAGENTO_FILE, "magento.discover: this user cannot read " + file);
    }
}
