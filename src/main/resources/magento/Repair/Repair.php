<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use Closure;
use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Changelog\Views;

/** A step around a view's update that corrects what Magento leaves stale. */
final class Repair
{
    public const OF_STOCK = [...Views::STOCKS, Products::RULE_DEFINITIONS, Views::PRICE, Views::SEARCH];
    public const OF_PRICES = [Views::PRICE, Views::SEARCH];

    /**
     * @param list<string> $indexers those whose rebuild makes the repair unnecessary
     * @param Closure(list<int>): ?list<int> $work receives products, and may return those stale in the dependents
     */
    public function __construct(
        public readonly string $name,
        public readonly array $indexers,
        public readonly Closure $work
    ) {
    }
}
