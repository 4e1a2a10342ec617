<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Shop;

/** The indexers that Magento Open Source ships, as in StandardIndexers.java. Any other may read any catalog index. */
final class StandardIndexers
{
    /** Their views have the same ids. */
    public const CATALOG = [
        'catalog_category_flat', 'catalog_category_product', 'catalog_product_attribute', 'catalog_product_category',
        'catalog_product_flat', 'catalog_product_price', 'cataloginventory_stock', 'catalogrule_product',
        'catalogrule_rule', 'catalogsearch_fulltext', 'inventory',
    ];

    public const ALL = [
        ...self::CATALOG, 'customer_grid', 'design_config_grid',
        'sales_order_data_exporter', 'sales_order_status_data_exporter', 'store_data_exporter',
    ];
}
