<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

// Started by UrgentChanges. Commits a price and a stock change, waits until both are indexed, and repeats that while
// there is a backlog. Prints a line of JSON for each pair. Argument: the first of the products that it may change
require __DIR__ . '/TestShop.php';
require __DIR__ . '/SearchEngine.php';

$shop = new TestShop();
$search = new SearchEngine($shop);
$backlog = "SELECT 1 FROM {catalogsearch_fulltext_cl}, {mview_state} v
    WHERE view_id = 'catalogsearch_fulltext' AND {catalogsearch_fulltext_cl}.version_id > v.version_id LIMIT 500, 1";
$price = $shop->sql("SELECT attribute_id FROM {eav_attribute} JOIN {eav_entity_type} USING (entity_type_id)
    WHERE entity_type_code = 'catalog_product' AND attribute_code = 'price'")[0]['attribute_id'];
$product = (int) $argv[1];
do {
    [$priced, $stocked] = [$product++, $product++];
    $reads = [
        'price' => fn (): array => $search->prices($priced),
        'stock' => fn (): array
            => $shop->sql("SELECT qty FROM {cataloginventory_stock_status} WHERE product_id = $stocked"),
    ];
    $before = array_map(fn (callable $read): array => $read(), $reads);
    $shop->sql("UPDATE {catalog_product_entity_decimal} SET value = value + 1
        WHERE attribute_id = $price AND entity_id = $priced");
    $shop->sql("UPDATE {cataloginventory_stock_item} SET qty = qty + 1 WHERE product_id = $stocked");
    $times = ['product' => $priced, 'committed' => microtime(true)];
    while ($waiting = array_diff_key($reads, $times)) {
        usleep(200000);
        foreach ($waiting as $kind => $read) {
            // Magento deletes a search document before it writes the new one.
            $times += in_array($read(), [[], $before[$kind]], true) ? [] : [$kind => microtime(true)];
        }
    }
    echo json_encode($times), "\n";
    // Otherwise each change would arrive at the same point of a slice.
    usleep($shop->sql($backlog) ? random_int(1000000, 5000000) : 0);
} while ($shop->sql($backlog));
