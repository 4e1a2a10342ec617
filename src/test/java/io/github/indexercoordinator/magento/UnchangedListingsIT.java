package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.magento.plan.PhpScript;
import io.github.indexercoordinator.testing.PhpRun;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The purges of a search update with {@code magento.keepUnchangedListings}. Product 1 is a child of product 100. */
@Tag("slow")
final class UnchangedListingsIT extends PhpScriptFixture {
    private static final String KEEP = "--keep-unchanged-listings";
    private static final String READ = "read documents";

    @BeforeEach
    void addDocuments() throws Exception {
        shop.set("walker", "standard");
        shop.addStorefront();
        shop.set("documents", "in one request");
        store(2, document("red shirt", 3, 4));
        store(5, document("hat", 3));
        store(100, document("suit", 6));
    }

    private static String document(String name, Object... categories) {
        // Magento writes a single value without a list.
        Object ids = categories.length == 1 ? categories[0] : JsonArray.of(categories);
        return JsonObject.of("name", name, "category_ids", ids).encode();
    }

    private void store(int product, String document) throws IOException {
        for (String place : List.of("catalog-1-", "catalog-2-", "stored-1-", "stored-2-")) {
            shop.set(place + product, document);
        }
    }

    /** Saves the product with a new document in the second store only. */
    private void save(int product, String document) throws Exception {
        shop.set("catalog-2-" + product, document);
        shop.change(SEARCH, product);
    }

    private List<String> purgedByRun() throws Exception {
        run(0, PhpScript.UPDATE_VIEWS, KEEP);
        return purged();
    }

    @Test
    void unchangedDocumentPurgesItsProductInsteadOfItsCategories() throws Exception {
        shop.change(SEARCH, 2);

        assertThat(run(0, PhpScript.UPDATE_VIEWS, KEEP)).contains("unchanged listings stay cached (categories: 2)");

        assertThat(purged()).containsExactly("cat_p_2");
        assertThat(indexed(SEARCH)).containsExactly(2);
    }

    @Test
    void withoutKeepUnchangedListingsNoDocumentIsReadAndNoListingKept() throws Exception {
        shop.change(SEARCH, 2);

        scheduledRun();

        assertThat(purged()).containsExactly("cat_c_3", "cat_c_4");
        assertThat(shop.trace()).doesNotContain(READ);
    }

    @Test
    void changeInOneStorePurgesOnlyTheCategoriesOfThatProduct() throws Exception {
        shop.change(SEARCH, 2);
        save(5, document("cap", 3));

        assertThat(purgedByRun()).containsExactlyInAnyOrder("cat_c_3", "cat_p_2");
    }

    @ParameterizedTest
    @CsvSource({"red shirt, shirt red", "100, 1e2", "a, A"})
    void similarButNotIdenticalValuesPurgeTheCategory(String before, String after) throws Exception {
        store(5, document(before, 3));
        save(5, document(after, 3));

        assertThat(purgedByRun()).containsExactly("cat_c_3");
    }

    @Test
    void documentComparisonIgnoresTheOrderOfFields() throws Exception {
        save(5, "{\"category_ids\": 3, \"name\": \"hat\"}");

        assertThat(purgedByRun()).containsExactly("cat_p_5");
    }

    @Test
    void newDocumentPurgesItsCategories() throws Exception {
        shop.change(SEARCH, 2);
        save(7, document("new", 4));

        assertThat(purgedByRun()).containsExactlyInAnyOrder("cat_c_4", "cat_p_2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{\"name\": \"hat\", \"category_ids\": 4}"})
    void productThatLeavesACategoryPurgesThatCategory(String document) throws Exception {
        shop.change(SEARCH, 2);
        shop.set("catalog-1-5", document);
        save(5, document);

        assertThat(purgedByRun()).contains("cat_c_3");
    }

    @Test
    void unchangedParentIsPurgedAfterASaveOfItsChild() throws Exception {
        shop.change(SEARCH, 1);

        assertThat(purgedByRun()).containsExactly("cat_p_100");
    }

    @Test
    void childThatChangesItsParentPurgesTheParentsCategories() throws Exception {
        shop.set("catalog-1-100", document("blue suit", 6));
        shop.change(SEARCH, 1);

        assertThat(purgedByRun()).containsExactly("cat_c_6");
    }

    @Test
    void categoryTagOfADifferentViewIsStillPurged() throws Exception {
        sellOut(5);
        shop.change(SEARCH, 2);

        assertThat(purgedByRun()).contains("cat_c_3").doesNotContain("cat_c_4");
    }

    @Test
    void pendingCategoryTagIsPurgedDespiteAnUnchangedDocument() throws Exception {
        continueAt(0);
        save(5, document("cap", 3));
        run(0, PhpScript.UPDATE_VIEWS, "--views-only", KEEP);
        continueAt(1);
        save(5, document("beret", 3));
        run(0, PhpScript.UPDATE_VIEWS, "--views-only", KEEP);
        assertThat(purged()).isEmpty();
        shop.change(SEARCH, 5);

        assertThat(purgedByRun()).contains("cat_c_3");
    }

    @ParameterizedTest
    @CsvSource({
        "unreadable-store-2, yes",
        "documents, in two requests",
        "walker, ''",
        "engine, elasticsuite",
        "search-client, extension"
    })
    void categoriesArePurgedIfDocumentsCannotBeCompared(String setting, String value) throws Exception {
        shop.set(setting, value);
        shop.change(SEARCH, 2);

        assertThat(purgedByRun()).containsExactlyInAnyOrder("cat_c_3", "cat_c_4");
    }

    @ParameterizedTest
    @CsvSource({"100, false", "101, true"})
    void updateOfMoreThan100ProductsPurgesTheCategories(int products, boolean purgesCategories) throws Exception {
        // The range includes product 100, the parent of product 1, so the parent does not add to the count.
        changeFirst(SEARCH, products);

        assertThat(purgedByRun().contains("cat_c_4")).isEqualTo(purgesCategories);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "throw"})
    void updateThatFailsAfterItsWriteLosesNoPurge(String fault) throws Exception {
        save(5, document("cap", 3));
        shop.set("fault-" + SEARCH, fault);

        survivingRun(0, KEEP);

        assertThat(indexed(SEARCH)).containsExactly(5, 5);
        assertThat(purged()).contains("cat_c_3");
    }

    @Test
    void changeWrittenByARebuildIsPurgedAndLaterSavesAreComparedAgain() throws Exception {
        run(0, PhpScript.UPDATE_VIEWS, KEEP);
        store(5, document("cap", 3));
        shop.change(SEARCH, 5);
        sql("UPDATE m2_indexer_state SET updated = '2031-01-01' WHERE indexer_id = '%s'".formatted(SEARCH));

        assertThat(purgedByRun()).containsExactly("cat_c_3");

        shop.set("trace", "");
        shop.change(SEARCH, 5);
        assertThat(purgedByRun()).containsExactly("cat_p_5");
    }

    @Test
    void changeWrittenByARebuildIsPurgedAfterASuspendedViewResumes() throws Exception {
        run(0, PhpScript.UPDATE_VIEWS, KEEP);
        store(5, document("cap", 3));
        shop.change(SEARCH, 5);
        sql("UPDATE m2_indexer_state SET updated = '2031-01-01' WHERE indexer_id = '%s'".formatted(SEARCH));
        sql("UPDATE m2_mview_state SET status = 'suspended' WHERE view_id = '%s'".formatted(SEARCH));
        assertThat(purgedByRun()).isEmpty();

        sql("UPDATE m2_mview_state SET status = 'idle'");

        assertThat(purgedByRun()).containsExactly("cat_c_3");
    }

    @Test
    void errorWhileRecordingAFailedUpdateLosesNoPurge() throws Exception {
        save(5, document("cap", 3));
        shop.change(GRID, 1);
        PhpRun php = holdAt("before-" + SEARCH, PhpScript.UPDATE_VIEWS, KEEP);
        shop.set("fault-" + SEARCH, "throw");
        shop.set("faulty-caller", "PredictedTags::of");
        shop.set("fault-caller", "throw");

        release(php);

        assertThat(purged()).contains("cat_c_3");
        assertThat(indexed(SEARCH)).containsExactly(5, 5);
    }

    @Test
    void categoriesAreJournaledBeforeTheWrite() throws Exception {
        save(5, document("cap", 3));

        var unused = holdAt("before-" + SEARCH, PhpScript.UPDATE_VIEWS, KEEP);

        assertThat(shop.database()
                        .query("SELECT JSON_EXTRACT(flag_data, '$.tags') FROM m2_flag WHERE flag_code LIKE '%purge'"))
                .singleElement()
                .asString()
                .contains("cat_c_3");
    }

    @Test
    void productChangedDuringTheUpdatePurgesItsCategories() throws Exception {
        shop.change(SEARCH, 2);
        PhpRun php = holdAt("before-" + SEARCH, PhpScript.UPDATE_VIEWS, KEEP);
        save(5, document("cap", 3));

        release(php);

        assertThat(purged()).contains("cat_c_3");
    }

    @Test
    void productThatArrivesDuringAKilledUpdateLosesNoPurge() throws Exception {
        sql("UPDATE m2_catalog_category_product SET category_id = 6 WHERE product_id = 100");
        shop.change(SEARCH, 2);
        PhpRun php = holdAt("before-" + SEARCH, PhpScript.UPDATE_VIEWS, KEEP);
        save(100, document("blue suit", 6));
        shop.set("fault-" + SEARCH, "kill");
        shop.set("release", "now");
        assertThat(php.exitCode()).isEqualTo(KILLED);
        assertThat(indexed(SEARCH)).contains(100);

        assertThat(purgedByRun()).contains("cat_c_6");
    }
}
