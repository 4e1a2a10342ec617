package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.compatibility.MagentoScripts.PRICE;
import static io.github.indexercoordinator.compatibility.MagentoScripts.STOCK;

import io.github.indexercoordinator.testing.PhpShop;
import java.nio.file.Path;

/** The shop at the start of a {@link MagentoScenario}. Recordings build on it, so add a shop instead of changing one. */
enum MagentoShop {
    STOREFRONT {
        @Override
        void prepare(PhpShop shop) throws Exception {
            shop.addStorefront();
        }
    },
    BACKLOG {
        @Override
        void prepare(PhpShop shop) throws Exception {
            shop.set("walker", "standard");
            shop.addStorefront();
            shop.database()
                    .execute("INSERT INTO m2_%s_cl (entity_id) SELECT seq FROM seq_1_to_%d"
                            .formatted(PRICE, BACKLOG_PRODUCTS));
        }
    },
    /** After its pages were cached, product 1 has sold out, and the price of product 2 has risen from 20 to 35. */
    CACHED_PAGES {
        @Override
        void prepare(PhpShop shop) throws Exception {
            shop.set("walker", "standard");
            shop.addStorefront();
            shop.addPages();
            shop.database().execute("""
                    UPDATE m2_cataloginventory_stock_status SET source_status = 0 WHERE product_id = 1;
                    UPDATE m2_catalog_product_entity SET price = 35 WHERE entity_id = 2""");
            shop.change(STOCK, 1);
        }
    },
    AVAILABILITY {
        @Override
        void prepare(PhpShop shop) throws Exception {
            shop.addAvailability();
        }
    },
    /** Products 1 to 4 have a rule price. */
    RULES {
        @Override
        void prepare(PhpShop shop) throws Exception {
            shop.addStorefront();
            shop.database().execute("""
                    INSERT INTO m2_catalogrule_product_price SELECT seq, '2030-01-01', 10, 1, 0 FROM seq_1_to_4;
                    CREATE TABLE m2_catalogrule_rule_cl LIKE m2_catalog_product_price_cl;
                    UPDATE m2_mview_state SET mode = 'enabled' WHERE view_id = 'catalogrule_rule'""");
        }
    },
    IMPORTS {
        @Override
        void prepare(PhpShop shop) throws Exception {
            shop.addStorefront();
            shop.set("time", "1900000000");
            shop.database().execute("""
                    CREATE TABLE m2_importexport_importdata (id INT AUTO_INCREMENT PRIMARY KEY,
                      entity VARCHAR(50), data TEXT, is_processed BOOL, updated_at TIMESTAMP NULL)""");
        }
    },
    EXTENSION {
        @Override
        void prepare(PhpShop shop) throws Exception {
            shop.addStorefront();
            shop.addExtension();
        }
    };

    /** Enough products for more than two slices. */
    static final int BACKLOG_PRODUCTS = 1200;

    abstract void prepare(PhpShop shop) throws Exception;

    PhpShop open(Path root) throws Exception {
        PhpShop shop = PhpShop.open("magento_handover", root);
        prepare(shop);
        return shop;
    }
}
