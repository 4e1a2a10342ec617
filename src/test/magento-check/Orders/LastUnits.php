<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Orders;

/** Two orders that take the last units of a product on one website. One is shipped, and the other is cancelled. */
final class LastUnits
{
    /** @param list<string> $returning the products that the cancellation must return: this one, and its parents */
    public function __construct(
        public readonly string $sku,
        public readonly int $website,
        public readonly int $shippedUnits,
        public readonly int $cancelledUnits,
        public readonly array $returning
    ) {
    }
}
