<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Catalog;

use IndexerCoordinator\Cron\Shop\Database;

/** What the active catalog rules depend on. Indexing rules is slow, so other changes must not cause it. */
final class RuleConditions
{
    public function __construct(private Database $database)
    {
    }

    public function dependOnCategories(): bool
    {
        return $this->dependOn('category_ids');
    }

    public function dependOnStockStatus(): bool
    {
        return $this->dependOn('quantity_and_stock_status');
    }

    private function dependOn(string $attribute): bool
    {
        // The margin covers the time zones of the stores and of the database.
        $sql = "SELECT 1 FROM {catalogrule} WHERE is_active AND conditions_serialized LIKE '%$attribute%'"
            . ' AND (to_date IS NULL OR to_date >= CURRENT_DATE - INTERVAL 2 DAY) LIMIT 1';
        return $this->database->ids($sql) !== [];
    }
}
