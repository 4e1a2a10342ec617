<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use Exception;
use Magento\Framework\App\Bootstrap;
use Magento\Framework\App\State;
use Magento\Framework\ObjectManager\ConfigLoaderInterface;

// Makes about five random changes a second, and prints them. Arguments: SEED COUNT
// Without arguments, it resets the catalog. A single argument is a JSON list of calls to CatalogCalls or OrderCalls.
require 'app/bootstrap.php';
require __DIR__ . '/SecondStock.php';
require __DIR__ . '/Catalog.php';
require __DIR__ . '/CatalogCalls.php';
require __DIR__ . '/Orders/OrderCalls.php';

$objects = Bootstrap::create(BP, ['MAGE_RUN_CODE' => 'admin'] + $_SERVER)->getObjectManager();
$objects->get(State::class)->setAreaCode('webapi_rest');
$objects->configure($objects->get(ConfigLoaderInterface::class)->load('webapi_rest'));
if ($argc === 2) {
    foreach (json_decode($argv[1], true) as $call) {
        $class = method_exists(CatalogCalls::class, $call[0]) ? CatalogCalls::class : Orders\OrderCalls::class;
        (new $class($objects))->{$call[0]}(...array_slice($call, 1));
    }
    exit;
}
$catalog = new Catalog($objects);
if ($argc === 1) {
    $catalog->reset();
    exit;
}
$started = microtime(true);
for ($change = 0; $change < $argv[2]; $change++) {
    usleep(max(0, (int) (($started + $change / 5 - microtime(true)) * 1e6)));
    // Magento updates some indexes while it saves, which can deadlock. A client then repeats its call.
    for ($attempt = 1;; $attempt++) {
        // Magento draws from the same generator.
        mt_srand(crc32("$argv[1] $change"));
        try {
            echo $catalog->changeAtRandom(), "\n";
            break;
        } catch (Exception $error) {
            echo $attempt < 3 ? "repeated after: {$error->getMessage()}\n" : throw $error;
        }
    }
}
