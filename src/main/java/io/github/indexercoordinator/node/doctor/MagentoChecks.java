package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.magento.MagentoModule;
import io.github.indexercoordinator.magento.MagentoModule.Extensions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks whether the guarantees of {@code magento.indexCron} apply to a shop. */
public final class MagentoChecks {
    private static final String SUBJECT = "magento";
    private static final String CHECKED = "search client, changelog walkers and in-memory caches";
    private static final String NO_EFFECT = "magento.keepUnchangedListings has no effect, because ";
    private static final String SEARCH = "catalogsearch_fulltext";

    private MagentoChecks() {}

    /** Checks whether the shop's edition and version have been tested. Blocks while it reads the shop's files. */
    public static Finding version(Path root) {
        String advice = "tested: %s; try a staging copy first (docs/magento.md)".formatted(MagentoModule.TESTED);
        return MagentoModule.version(root)
                .map(version -> version.tested()
                        ? Finding.ok(SUBJECT, version.name())
                        : Finding.warning(SUBJECT, version.name() + " has not been tested", advice))
                .orElseGet(() -> Finding.warning(
                        SUBJECT, "cannot read the edition and version from " + root.resolve("composer.lock"), advice));
    }

    /** Inspects the shop's code. If that fails, falls back to the report of the last run. Blocks while it runs PHP. */
    public static List<Finding> code(
            Configuration configuration,
            Map<String, String> environment,
            boolean asRoot,
            Optional<Extensions> lastRun) {
        FileCacheChecks fileCache = new FileCacheChecks(configuration, environment, lastRun);
        try {
            Extensions found = MagentoModule.inspect(configuration, environment, asRoot);
            List<Finding> findings = of(found);
            fileCache.check(Optional.of(found)).ifPresent(findings::add);
            listingsNotKept(configuration, found).ifPresent(findings::add);
            return findings.isEmpty()
                    ? List.of(Finding.ok(SUBJECT, "indexCron supports the shop's " + CHECKED))
                    : findings;
        } catch (IOException e) {
            String unchecked = "the shop's %s were not checked (%s)"
                    .formatted(
                            CHECKED, new Redactor(configuration, environment).redact(String.valueOf(e.getMessage())));
            List<Finding> findings = new ArrayList<>(withoutInspection(configuration, unchecked, lastRun));
            fileCache.check(Optional.empty()).ifPresent(findings::add);
            return findings;
        }
    }

    private static List<Finding> withoutInspection(
            Configuration configuration, String unchecked, Optional<Extensions> lastRun) {
        if (lastRun.isPresent()) {
            List<Finding> findings = of(lastRun.get());
            listingsNotKept(configuration, lastRun.get()).ifPresent(findings::add);
            findings.add(0, Finding.ok(SUBJECT, unchecked + "; using the report of the last run"));
            return findings;
        }
        return List.of(
                configuration.indexers().values().stream().anyMatch(IndexerSettings::updatesViews)
                        ? Finding.warning(
                                SUBJECT,
                                unchecked,
                                "run doctor as the owner of Magento's files, for whom bin/magento must work")
                        : Finding.ok(SUBJECT, unchecked + "; only indexCron depends on them"));
    }

    private static Optional<Finding> listingsNotKept(Configuration configuration, Extensions shop) {
        if (!configuration.magentoKeepsUnchangedListings()) {
            return Optional.empty();
        }
        if (!shop.searchWritesChecked()) {
            return Optional.of(Finding.warning(
                    SUBJECT,
                    NO_EFFECT + "an extension replaces the search engine or its client",
                    "remove the setting"));
        }
        if (!shop.searchReplacesInOneRequest()) {
            return Optional.of(Finding.warning(
                    SUBJECT,
                    NO_EFFECT + "this Magento deletes and writes search documents in separate requests",
                    "upgrade to Magento 2.4.7 or newer, or remove the setting"));
        }
        return Optional.empty();
    }

    static Optional<Finding> listingsNotKept(List<String> updatedOnSave) {
        if (!updatedOnSave.contains(SEARCH)) {
            return Optional.empty();
        }
        return Optional.of(Finding.warning(
                SUBJECT,
                NO_EFFECT + SEARCH + " is on \"Update on Save\"",
                "run bin/magento indexer:set-mode schedule " + SEARCH));
    }

    static Optional<Finding> updatedOnSave(List<String> indexers) {
        if (indexers.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Finding.warning(
                SUBJECT,
                "these indexers are on \"Update on Save\", which takes no lock and can leave dependent indexes stale: "
                        + String.join(", ", indexers),
                "run bin/magento indexer:set-mode schedule " + String.join(" ", indexers)));
    }

    static List<Finding> of(Extensions extensions) {
        List<Finding> findings = new ArrayList<>();
        if (!extensions.viewsWithOwnWalker().isEmpty()) {
            findings.add(
                    Finding.warning(
                            SUBJECT,
                            "an extension changes how these views read their changelog: "
                                    + String.join(", ", extensions.viewsWithOwnWalker()),
                            "they may wait for open transactions, and lose the changes that their walker skips (docs/reference/magento.md)"));
        }
        if (!extensions.searchWritesChecked()) {
            findings.add(Finding.warning(
                    SUBJECT,
                    "the check for rejected search writes is inactive, because an extension replaces the search engine or its client",
                    "rebuild catalogsearch_fulltext after the search engine has been full or overloaded"));
        }
        if (!extensions.unclearableCaches().isEmpty()) {
            findings.add(
                    Finding.warning(
                            SUBJECT,
                            "cannot clear these in-memory caches, because the shop's code no longer has them under these names: "
                                    + String.join(", ", extensions.unclearableCaches()),
                            "a product that changes during a run may be indexed from old data; upgrade indexer-coordinator, or run reindex every night"));
        }
        if (extensions.forksDropLocks()) {
            findings.add(Finding.warning(
                    SUBJECT,
                    "a parallel rebuild loses Magento's application lock and never becomes valid, so indexCron rebuilds with one thread",
                    "install the lock module (docs/reference/magento-locks.md), or remove MAGE_INDEXER_THREADS_COUNT"));
        }
        return findings;
    }
}
