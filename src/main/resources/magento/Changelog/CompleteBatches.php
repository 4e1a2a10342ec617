<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Changelog;

use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Framework\Mview\View\ChangeLogBatchWalker;
use Magento\Framework\Mview\View\ChangelogBatchWalker\IdsContext;

/**
 * Keeps Magento 2.4.6 from skipping changes in a backlog of more than one batch. For each batch, its walker returns
 * the 1,000 lowest entity ids of the whole remaining backlog, but the view then advances by 1,000 versions.
 */
final class CompleteBatches
{
    public static function install(Shop $shop): void
    {
        // Magento 2.4.7 has rewritten the walker.
        if (class_exists(IdsContext::class) || !class_exists(ChangeLogBatchWalker::class)) {
            return;
        }
        $corrected = new class () extends ChangeLogBatchWalker {
            /** Static, because Magento creates the instances. */
            public static object $original;

            public function __construct()
            {
            }

            /** @return list<mixed> */
            public function walk(mixed $changelog, int $fromVersionId, int $toVersion, int $batchSize): array
            {
                $end = min($fromVersionId + $batchSize, $toVersion);
                // The view would take an empty batch for the end of the backlog.
                return self::$original->walk($changelog, $fromVersionId, $end, $batchSize)
                    ?: self::$original->walk($changelog, $fromVersionId, $toVersion, $batchSize);
            }
        };
        $corrected::$original = $shop->objects->create(ChangeLogBatchWalker::class);
        $shop->objects->configure(['preferences' => [ChangeLogBatchWalker::class => $corrected::class]]);
    }
}
