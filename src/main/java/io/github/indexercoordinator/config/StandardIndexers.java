package io.github.indexercoordinator.config;

import java.util.Set;

/** The indexers that Magento Open Source ships. {@code StandardIndexers.php} has the same lists. */
public final class StandardIndexers {

    /** The group of the catalog indexers that depend on each other. */
    public static final String CATALOG_GROUP = "catalog";

    /** The indexers of products and categories, whether or not they are in {@link #CATALOG_GROUP}. */
    public static final Set<String> CATALOG = Set.of(
            "catalog_category_flat",
            "catalog_category_product",
            "catalog_product_attribute",
            "catalog_product_category",
            "catalog_product_flat",
            "catalog_product_price",
            "cataloginventory_stock",
            "catalogrule_product",
            "catalogrule_rule",
            "catalogsearch_fulltext",
            "inventory");

    static final Set<String> OTHERS = Set.of(
            "customer_grid",
            "design_config_grid",
            "sales_order_data_exporter",
            "sales_order_status_data_exporter",
            "store_data_exporter");

    private StandardIndexers() {}

    static boolean contains(String id) {
        return CATALOG.contains(id) || OTHERS.contains(id);
    }
}
