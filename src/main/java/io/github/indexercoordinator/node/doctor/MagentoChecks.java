package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.magento.MagentoModule;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Checks whether the guarantees of {@code magento.indexCron} apply to a shop. */
public final class MagentoChecks {
    private static final String SUBJECT = "magento";

    private MagentoChecks() {}

    /** Blocks while it reads the shop's files. */
    public static Finding version(Path root) {
        String advice =
                "tested: %s; compare a copy of the shop with scripts/magento-check".formatted(MagentoModule.TESTED);
        return MagentoModule.version(root)
                .map(version -> version.tested()
                        ? Finding.ok(SUBJECT, version.name())
                        : Finding.warning(SUBJECT, version.name() + " has not been tested", advice))
                .orElseGet(() -> Finding.warning(
                        SUBJECT, "cannot read the edition and version from " + root.resolve("composer.lock"), advice));
    }

    static List<Finding> of(MagentoModule.Extensions extensions) {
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
        if (extensions.watchLacksFileCache()) {
            findings.add(Finding.warning(
                    SUBJECT,
                    "the last scheduled run of index_cron had no OPcache file cache, so changes take longer to be indexed",
                    "set opcache.enable_cli and opcache.file_cache on every server (docs/magento.md)"));
        }
        return findings;
    }
}
