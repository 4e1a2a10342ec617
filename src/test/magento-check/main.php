<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

// Started by scripts/magento-check in the shop's root directory. Arguments: LAUNCHER CHECK
$checks = ['Parity', 'Latency', 'Overlap', 'RandomFeed', 'RebuildCost', 'BulkChanges', 'Families', 'SecondStock'];
foreach (['Process', 'TestShop', 'PurgeLog', 'Varnish', 'SearchEngine', 'Nodes', 'Writers', ...$checks] as $class) {
    require __DIR__ . "/$class.php";
}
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
$shop->prepare($argv[2] === 'overlap' ? "$purges->address,$varnish->address" : $purges->address);
$nodes = new Nodes($argv[1]);
$check = match ($argv[2]) {
    'parity' => new Parity($shop, $nodes, $purges),
    'latency' => new Latency($shop, $nodes, $purges),
    'overlap' => new Overlap($shop, $nodes, $purges, $varnish),
    'reindex' => new RebuildCost($shop, $nodes),
    'feed' => new RandomFeed($shop, $nodes),
};
$passed = $check->run();
echo $passed ? "PASSED\n" : 'FAILED; the logs are in ' . realpath(TestShop::WORK) . "\n";
exit($passed ? 0 : 1);
