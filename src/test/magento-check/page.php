<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

// Stands in for Magento's product pages behind Varnish: /POSITION shows that product's indexed price.
require __DIR__ . '/TestShop.php';

if (preg_match('#^/(\d+)$#', $_SERVER['REQUEST_URI'], $path)) {
    $shop = new TestShop();
    header('Cache-Control: max-age=86400, public, s-maxage=86400');
    header('X-Magento-Tags: cat_p,cat_p_' . $shop->products[(int) $path[1]]);
    echo $shop->indexedPrice((int) $path[1]);
}
