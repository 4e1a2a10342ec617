<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Changelog\ChangelogTable;
use IndexerCoordinator\Cron\Changelog\RebuildCheckpoint;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Database;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Framework\Stdlib\DateTime\TimezoneInterface;

/**
 * Queues the products whose rule price differs after Magento has applied all rules again. It replaces their tables
 * for that, which fires no trigger. The earlier prices are stored as checksums, so that a kill loses no difference.
 */
final class RulePrices
{
    private const CHECKSUM_BITS = 31;

    private function __construct(private Shop $shop, private string $flag)
    {
    }

    /** For an update of the rule view, which applies all rules up to Magento 2.4.7. */
    public static function ofView(Shop $shop): self
    {
        return new self($shop, 'former_rule_products');
    }

    /** A rebuild has its own record, because it runs under a different lock. */
    public static function ofRebuild(Shop $shop): self
    {
        return new self($shop, 'rebuilt_rule_products');
    }

    /** Whether the indexes that read the rule prices are going to be rebuilt anyway. */
    public function areReadersInvalid(): bool
    {
        $readers = array_intersect(Repair::OF_PRICES, array_keys($this->shop->indexers()));
        return !array_filter($readers, fn (string $id): bool => !$this->shop->indexer($id)->isInvalid());
    }

    /**
     * Makes all rule prices count as different if another process has applied the rules, as Magento's cron does, and
     * the price index has not been rebuilt since.
     *
     * @param string $ownStamp the rule view's stamp after our last update
     */
    public function distrustIfReplaced(string $ownStamp): void
    {
        $database = $this->shop->database;
        $sql = 'SELECT 1 FROM {mview_state} rules, {indexer_state} prices'
            . ' WHERE view_id = ? AND indexer_id = ? AND rules.updated > prices.updated';
        $isForeign = RebuildCheckpoint::viewStamp($database, Products::RULE_DEFINITIONS) !== $ownStamp;
        if ($isForeign && $database->value($sql, [Products::RULE_DEFINITIONS, Views::PRICE])) {
            $this->queueDifferences();
            $database->setFlag($this->flag, ['ids' => []]);
        }
    }

    /** Call this before the tables are replaced. */
    public function remember(): void
    {
        $this->queueDifferences();
        $prices = $this->current();
        $this->shop->database->setFlag($this->flag, $prices === null ? ['overflow' => true] : [
            'ids' => array_map(self::product(...), $prices),
            'checksums' => array_map(fn (int $price): int => $price % (1 << self::CHECKSUM_BITS), $prices),
        ]);
    }

    /** Does nothing unless remember() was called, by this process or by one that was killed. */
    public function queueDifferences(): void
    {
        $stored = $this->shop->database->flag($this->flag);
        if (!$stored) {
            return;
        }
        $price = $this->shop->indexer(Views::PRICE);
        $log = new ChangelogTable($this->shop->database, $price->getView());
        if ($price->getView()->isEnabled() && $log->exists() && !$this->areReadersInvalid()) {
            $after = isset($stored['overflow']) ? null : $this->current();
            if ($after === null) {
                (new RequiredRebuilds($this->shop))
                    ->add(Repair::OF_PRICES, 'too many products have a catalog rule to compare them');
            } else {
                $log->append(self::differing(self::unpack($stored['ids'], $stored['checksums'] ?? []), $after));
            }
        }
        $this->shop->database->setFlag($this->flag, []);
    }

    /** @return list<int>|null each product's id and checksum in one number; null if there are too many */
    private function current(): ?array
    {
        $bits = self::CHECKSUM_BITS;
        $hash = $this->shop->database->checksum("CONCAT_WS('/', rule_date, website_id, customer_group_id, rule_price)");
        $checksum = "BIT_XOR($hash) >> 1";
        $prices = $this->shop->database->ids(
            "SELECT (product_id << $bits) | ($checksum) FROM {catalogrule_product_price} WHERE {$this->isInUse()}"
                . ' GROUP BY product_id LIMIT ' . (Database::MAX_STORED_IDS + 1)
        );
        return count($prices) > Database::MAX_STORED_IDS ? null : $prices;
    }

    /** An SQL condition. Yesterday counts too, because the price index may not have changed its day yet. */
    private function isInUse(): string
    {
        $zones = $this->shop->objects->get(TimezoneInterface::class);
        $sql = 'SELECT website_id, MIN(store_id) AS store FROM {store} WHERE store_id > 0 GROUP BY 1';
        $conditions = [];
        foreach ($this->shop->database->rows($sql, []) as ['website_id' => $website, 'store' => $store]) {
            $today = gmdate('Y-m-d', $zones->scopeTimeStamp((int) $store));
            $conditions[] = "website_id = $website AND rule_date BETWEEN '$today' - INTERVAL 1 DAY AND '$today'";
        }
        return implode(' OR ', $conditions);
    }

    /**
     * @param list<int> $ids
     * @param list<int> $checksums
     * @return list<int>
     */
    private static function unpack(array $ids, array $checksums): array
    {
        // A record of version 0.5 has no checksums. Equal ones would all collide in PHP's hash table.
        $pack = fn (int $id, ?int $checksum): int => $id << self::CHECKSUM_BITS | ($checksum ?? $id);
        return array_map($pack, $ids, $checksums);
    }

    /**
     * @param list<int> $before
     * @param list<int> $after
     * @return list<int> products
     */
    private static function differing(array $before, array $after): array
    {
        $prices = [...Ids::without($before, $after), ...Ids::without($after, $before)];
        return Ids::distinct(array_map(self::product(...), $prices));
    }

    private static function product(int $price): int
    {
        return $price >> self::CHECKSUM_BITS;
    }
}
