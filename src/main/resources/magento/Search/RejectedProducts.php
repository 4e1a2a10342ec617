<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Search;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Shop;

/** The products that the search engine has rejected permanently. Nodes report them (SearchProblems.java). */
final class RejectedProducts
{
    private const FLAG = 'rejected';
    /** Set while the list is incomplete. */
    private const OVERFLOW = 'rejected_overflow';
    private const MAX_PRODUCTS = 1000;
    private const MAX_REASON_BYTES = 200;
    private const REVIEW_BATCH = 20;

    public function __construct(private Shop $shop)
    {
    }

    /** @param non-empty-array<int, string> $reasons by product */
    public function add(array $reasons): void
    {
        $database = $this->shop->database;
        $products = $database->flag(self::FLAG);
        $sql = 'SELECT entity_id, sku FROM {catalog_product_entity} WHERE entity_id IN (?)';
        foreach (array_column($database->rows($sql, array_keys($reasons)), 'sku', 'entity_id') as $id => $sku) {
            $products[$id] = ['sku' => "$sku", 'reason' => Shop::printable($reasons[$id], self::MAX_REASON_BYTES)];
        }
        if (count($products) > self::MAX_PRODUCTS) {
            $database->setFlag(self::OVERFLOW, ['due' => true]);
        }
        $database->setFlag(self::FLAG, array_slice($products, 0, self::MAX_PRODUCTS, preserve_keys: true));
    }

    /** Forgets the products that search no longer lacks, whichever process has indexed or removed them. */
    public function review(): void
    {
        $database = $this->shop->database;
        foreach (array_chunk(array_keys($database->flag(self::FLAG)), self::REVIEW_BATCH) as $batch) {
            // During a rebuild, the previous index answers.
            if ($this->shop->isRebuilding(Views::SEARCH)) {
                return;
            }
            $repaired = Ids::without($batch, (new SearchDocuments($this->shop))->missing($batch));
            if (!$repaired) {
                return; // The problem stays open anyway, and this limits the cost per minute.
            }
            $database->setFlag(self::FLAG, array_diff_key($database->flag(self::FLAG), array_flip($repaired)));
        }
        // Only a rebuild shows whether the products that did not fit on the list are still rejected.
        if ($database->flag(self::OVERFLOW) && !$database->flag(self::FLAG)) {
            echo Views::SEARCH . ": invalidated, because more products were rejected than were listed\n";
            $this->shop->invalidate(Views::SEARCH);
            $this->forgetOverflow();
        }
    }

    /** Call this if the search index is invalid, because its rebuild meets every rejection again. */
    public function forgetOverflow(): void
    {
        $this->shop->database->setFlag(self::OVERFLOW, []);
    }
}
