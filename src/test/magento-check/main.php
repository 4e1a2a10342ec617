<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

// Started by scripts/magento-check in the shop's root directory. Arguments: LAUNCHER parity|latency
foreach (['Process', 'TestShop', 'PurgeLog', 'Nodes', 'Parity', 'Latency'] as $class) {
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
$shop->prepare($purges->address);
$nodes = new Nodes($argv[1]);
$check = $argv[2] === 'latency' ? new Latency($shop, $nodes, $purges) : new Parity($shop, $nodes, $purges);
$passed = $check->run();
echo $passed ? "PASSED\n" : 'FAILED; the logs are in ' . realpath(TestShop::WORK) . "\n";
exit($passed ? 0 : 1);
