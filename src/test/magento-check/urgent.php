<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

// Started by UrgentChanges. Commits pairs of a price and a stock change at fixed times, and prints a line of JSON for
// each commit and each indexed change. After SIGTERM, it reads the indexes once more. Arguments: FIRST_PRODUCT PAIRS
require __DIR__ . '/TestShop.php';
require __DIR__ . '/SearchEngine.php';

$shop = new TestShop();
$search = new SearchEngine($shop);
$price = $shop->sql("SELECT attribute_id FROM {eav_attribute} JOIN {eav_entity_type} USING (entity_type_id)
    WHERE entity_type_code = 'catalog_product' AND attribute_code = 'price'")[0]['attribute_id'];
$products = array_map(fn (int $pair): int => (int) $argv[1] + 2 * $pair, range(0, (int) $argv[2] - 1));
// A pair's stock change is in the next product.
$stockQuery = 'SELECT product_id - 1 AS product, qty FROM {cataloginventory_stock_status}
    WHERE product_id BETWEEN ' . min($products) . ' AND ' . (max($products) + 1);
// Each read covers all products, so it costs both sides the same.
$read = fn (): array => [
    'price' => $search->prices($products),
    'stock' => array_column($shop->sql($stockQuery), 'qty', 'product'),
];
$report = function (string $event, int $product): void {
    echo json_encode(['event' => $event, 'product' => $product, 'time' => microtime(true)]), "\n";
};
$isStopped = false;
pcntl_signal(SIGTERM, function () use (&$isStopped): void {
    $isStopped = true;
});

$before = $read();
$unchanged = $products;
$waiting = ['price' => [], 'stock' => []];
// With a fixed interval, each change could arrive at the same point of a slice.
mt_srand(1);
for ($next = microtime(true); !$isStopped && ($unchanged || array_filter($waiting));) {
    if ($unchanged && microtime(true) >= $next) {
        $product = array_shift($unchanged);
        $waiting['price'][] = $product;
        $waiting['stock'][] = $product;
        $shop->sql("UPDATE {catalog_product_entity_decimal} SET value = value + 1
            WHERE attribute_id = $price AND entity_id = $product");
        $shop->sql("UPDATE {cataloginventory_stock_item} SET qty = qty + 1 WHERE product_id = $product + 1");
        $report('committed', $product);
        $next += mt_rand(3000, 7000) / 1000;
    }
    usleep(200000);
    pcntl_signal_dispatch();
    foreach ($read() as $kind => $values) {
        foreach ($waiting[$kind] as $position => $product) {
            // Magento deletes a search document before it writes the new one. Every customer group's price must change.
            $current = (array) ($values[$product] ?? []);
            if ($current && !array_intersect_assoc($current, (array) $before[$kind][$product])) {
                $report($kind, $product);
                unset($waiting[$kind][$position]);
            }
        }
    }
}
