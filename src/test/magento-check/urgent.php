<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

// Started by UrgentChanges. Commits pairs of a price and a stock change at fixed times. Once all are indexed, it prints
// a line of JSON for each pair. Arguments: FIRST_PRODUCT PAIRS
require __DIR__ . '/TestShop.php';
require __DIR__ . '/SearchEngine.php';

$shop = new TestShop();
$search = new SearchEngine($shop);
$price = $shop->sql("SELECT attribute_id FROM {eav_attribute} JOIN {eav_entity_type} USING (entity_type_id)
    WHERE entity_type_code = 'catalog_product' AND attribute_code = 'price'")[0]['attribute_id'];
$read = fn (string $kind, int $product): array => match ($kind) {
    'price' => $search->prices($product),
    'stock' => $shop->sql("SELECT qty FROM {cataloginventory_stock_status} WHERE product_id = $product + 1"),
};
$products = array_map(fn (int $pair): int => (int) $argv[1] + 2 * $pair, range(0, (int) $argv[2] - 1));
$waiting = ['price' => [], 'stock' => []];
$times = [];
// With a fixed interval, each change could arrive at the same point of a slice.
mt_srand(1);
for ($next = microtime(true); $products || array_filter($waiting); usleep(200000)) {
    if ($products && microtime(true) >= $next) {
        $product = array_shift($products);
        $waiting['price'][$product] = $read('price', $product);
        $waiting['stock'][$product] = $read('stock', $product);
        $shop->sql("UPDATE {catalog_product_entity_decimal} SET value = value + 1
            WHERE attribute_id = $price AND entity_id = $product");
        $shop->sql("UPDATE {cataloginventory_stock_item} SET qty = qty + 1 WHERE product_id = $product + 1");
        $times[$product] = ['product' => $product, 'committed' => microtime(true)];
        $next += mt_rand(3000, 7000) / 1000;
    }
    foreach ($waiting as $kind => $earlierValues) {
        foreach ($earlierValues as $product => $before) {
            // Magento deletes a search document before it writes the new one.
            if (in_array($read($kind, $product), [[], $before], true)) {
                break; // Reading the later ones too would cost the slower side more CPU time.
            }
            $times[$product][$kind] = microtime(true);
            unset($waiting[$kind][$product]);
        }
    }
}
echo implode('', array_map(fn (array $pair): string => json_encode($pair) . "\n", $times));
