<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

// Started by scripts/magento-check in the shop's root directory. Arguments: LAUNCHER CHECK PRODUCTS
spl_autoload_register(static function (string $class): void {
    if (str_starts_with($class, __NAMESPACE__)) {
        require __DIR__ . strtr(substr($class, strlen(__NAMESPACE__)), '\\', '/') . '.php';
    }
});
// A comparison with a rebuild holds all index rows twice.
ini_set('memory_limit', '-1');
// Exiting runs the shutdown functions that stop the servers.
pcntl_async_signals(true);
pcntl_signal(SIGINT, static fn () => exit(130));
pcntl_signal(SIGTERM, static fn () => exit(143));

Process::run('rm', '-rf', TestShop::WORK);
mkdir(TestShop::WORK);
putenv('XDG_STATE_HOME=' . realpath(TestShop::WORK));
$purges = new PurgeLog();
$shop = new TestShop();
$varnish = new Varnish();
$usesVarnish = in_array($argv[2], ['overlap', 'storefront', 'collisions', 'orders'], true);
$shop->prepare($usesVarnish ? "$purges->address,$varnish->address" : $purges->address);
$nodes = new Nodes($argv[1]);
$check = match ($argv[2]) {
    'parity' => new Parity($shop, $nodes, $purges),
    'latency' => new Latency($shop, $nodes, $purges),
    'price' => new PriceCost($shop, $nodes),
    'overlap' => new Overlap($shop, $nodes, $purges, $varnish),
    'reindex' => new RebuildCost($shop, $nodes),
    'feed' => new RandomFeed($shop, $nodes),
    'storefront' => new Storefront\Parts($shop, $nodes, $purges, $varnish),
    'collisions' => new Collision\Collisions($shop, $nodes, $varnish),
    'orders' => new Orders\Orders($shop, $nodes, $varnish),
    'cost' => new Cost($shop, $nodes, $purges, (int) $argv[3]),
};
$passed = $check->run();
echo $passed ? "PASSED\n" : 'FAILED; the logs are in ' . realpath(TestShop::WORK) . "\n";
exit($passed ? 0 : 1);
