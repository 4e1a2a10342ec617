<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

// Replaces Magento's app/bootstrap.php. Most types in types.txt become aliases of the fakes in this directory.
// phpcs:disable PSR1.Files.SideEffects -- Magento's bootstrap defines it too
define('BP', getcwd());
spl_autoload_register(static function (string $class): void {
    $name = basename(strtr($class, '\\', '/'));
    if (str_starts_with($class, __NAMESPACE__)) {
        require __DIR__ . "/$name.php";
        return;
    }
    if (!KnownTypes::has($class)) {
        return;
    }
    if ($name === 'CacheStorage' && Storage::setting('stock-assignment') === '') {
        return; // Inventory modules before 1.2.9 lack it.
    }
    if (is_file("var/$name.php")) {
        require "var/$name.php"; // The test has patched this class.
        return;
    }
    if (is_file(__DIR__ . "/named/$name.php")) {
        require __DIR__ . "/named/$name.php"; // The scripts check the names of these classes.
        return;
    }
    $newer = ['IdsContext', 'OptionsStatusSelectBuilder', 'StackedActionsIndexerInterface'];
    if (in_array($name, $newer) && Storage::setting('walker') === '') {
        return; // Magento 2.4.6, which has the old walker, lacks these.
    }
    class_alias(match ($name) {
        'ChangeLogBatchWalker' => Walker::class,
        'Bootstrap', 'ErrorHandler' => Application::class,
        'CollectionInterface', 'ConfigInterface', 'ChangelogBatchWalkerInterface', 'StateInterface',
        'ClientOptionsInterface', 'StackedActionsIndexerInterface', 'LockManagerInterface',
        'ObserverInterface' => AnyInterface::class,
        default => Stub::class,
    }, $class);
});

// Type checks do not invoke the autoloader.
array_map('class_exists', [
    'Magento\Framework\App\ResourceConnection',
    'Magento\Framework\App\DeploymentConfig',
    'Magento\Framework\Event\Observer',
    'Magento\Framework\FlagManager',
    'Magento\Framework\Indexer\CacheContext',
    'Magento\Framework\Indexer\IndexerInterface',
    'Magento\Framework\Lock\LockManagerInterface',
    'Magento\Framework\Mview\ViewInterface',
    'Magento\Framework\ObjectManagerInterface',
    'Magento\Indexer\Model\Indexer\DeferredCacheCleaner',
    'Magento\Indexer\Model\Indexer\DeferredCacheContext',
]);
