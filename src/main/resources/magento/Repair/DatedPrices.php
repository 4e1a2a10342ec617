<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Shop\Database;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Framework\Stdlib\DateTime\TimezoneInterface;

/**
 * Finds the products whose special price or rule price starts or ends with a store's new day. Magento's own job for
 * special prices bypasses the changelog, so search never learns of them.
 */
final class DatedPrices
{
    private const FLAG = 'days';

    private Database $database;

    public function __construct(private Shop $shop)
    {
        $this->database = $shop->database;
    }

    /** @param callable(list<int>): void $queue receives the products before they count as handled */
    public function find(callable $queue): void
    {
        $zones = $this->shop->objects->get(TimezoneInterface::class);
        $last = $this->database->flag(self::FLAG);
        $days = $found = [];
        foreach ($this->database->ids('SELECT store_id FROM {store} WHERE store_id > 0') as $store) {
            $days[$store] = gmdate('Y-m-d', $zones->scopeTimeStamp($store));
            $span = [$last[$store] ?? $days[$store], $days[$store]];
            if ($span[0] !== $span[1]) {
                // A new time zone can also move the day backwards.
                $found[implode($span)] ??= $this->differingOn(min($span), max($span));
            }
        }
        if ($days != $last) {
            $queue(Ids::distinct(array_merge(...array_values($found))));
            $this->database->setFlag(self::FLAG, $days);
        }
    }

    /** @return list<int> */
    private function differingOn(string $earlier, string $later): array
    {
        $link = (new Products($this->database))->linkColumn();
        $special = "SELECT e.entity_id FROM {catalog_product_entity} e JOIN {catalog_product_entity_datetime}
            USING ($link) JOIN {eav_attribute} USING (attribute_id)
            WHERE attribute_code = 'special_from_date' AND DATE(value) > ? AND DATE(value) <= ?
            OR attribute_code = 'special_to_date' AND DATE(value) >= ? AND DATE(value) < ?";
        $rules = 'SELECT DISTINCT product_id FROM {catalogrule_product_price} WHERE rule_date IN (?, ?)
            GROUP BY product_id, website_id, customer_group_id
            HAVING COUNT(*) = 1 OR MIN(rule_price) < MAX(rule_price)';
        return array_map('intval', [
            ...$this->database->column($special, [$earlier, $later, $earlier, $later]),
            ...$this->database->column($rules, [$earlier, $later]),
        ]);
    }
}
