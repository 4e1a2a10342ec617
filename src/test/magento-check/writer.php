<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

// Changes each price once, in a transaction of 0.1 to 2 s. Before every tenth change, it rolls another one back.
// Prints each product's id and the time of its commit. Arguments: PRICE PRODUCT_POSITION...
require __DIR__ . '/TestShop.php';

$shop = new TestShop();
$positions = array_map('intval', array_slice($argv, 2));
mt_srand($positions[0]);
foreach ($positions as $count => $position) {
    foreach ($count % 10 === 9 ? ['ROLLBACK', 'COMMIT'] : ['COMMIT'] as $end) {
        $shop->sql('START TRANSACTION');
        $shop->setPrice($position, $end === 'COMMIT' ? (int) $argv[1] : 1);
        usleep(mt_rand(100_000, 2_000_000));
        $ending = microtime(true);
        $shop->sql($end);
    }
    printf("%d %.3f\n", $shop->products[$position], $ending);
}
