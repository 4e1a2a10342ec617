<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Shop\Shop;

/** The tables in which Magento applies all catalog rules. It drops them in a destructor, which a kill skips. */
final class LeftoverRuleTables
{
    private const NAME = '/catalogrule_(product|product_price|group_website)__temp[0-9a-f]{8}$/';

    public function __construct(private Shop $shop)
    {
    }

    /** Call this only between view updates, because the rule view creates such tables too. */
    public function drop(): void
    {
        $database = $this->shop->database;
        // Listed first: a rebuild marks its indexer before it creates them.
        $tables = preg_grep(self::NAME, $database->tablesStartingWith($database->tableName('catalogrule')));
        if (!$tables || $this->mayBeRebuilding()) {
            return;
        }
        foreach (array_filter($tables, $this->outlivesSaves(...)) as $table) {
            $this->shop->dropLeftover(Products::RULE_DEFINITIONS, $table);
        }
    }

    /** Saving a rule marks the indexer as invalid even during a rebuild, so only "valid" is proof. */
    private function mayBeRebuilding(): bool
    {
        foreach ($this->shop->sharingIndex(Products::RULE_DEFINITIONS) as $id) {
            $indexer = $this->shop->indexer($id);
            if (!$indexer->isValid() || !$indexer->getView()->isIdle()) {
                return true;
            }
        }
        return false;
    }

    /** With "Update on Save", saving a new rule applies all rules without marking the indexer. */
    private function outlivesSaves(string $table): bool
    {
        $sql = 'SELECT CREATE_TIME < NOW() - INTERVAL 1 DAY FROM information_schema.TABLES'
            . ' WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = ?';
        return $this->shop->indexer(Products::RULE_DEFINITIONS)->getView()->isEnabled()
            || $this->shop->database->value($sql, [$table]);
    }
}
