<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Catalog;

use IndexerCoordinator\Cron\Shop\Shop;
use Magento\CatalogRule\Model\ResourceModel\Rule\Collection as Rules;

/**
 * Compares the rule index with the catalog rules that match now. If a rule depends on the stock status, the websites on
 * which a product is reserved are left out, because its indexed rules are those that a cancellation makes right again.
 */
final class RuleMatches
{
    public function __construct(private Shop $shop)
    {
    }

    /**
     * @param list<int> $products
     * @return list<int> those that lack a rule
     */
    public function lacking(array $products): array
    {
        return $this->select($products, fn (array $matching, array $indexed): bool =>
            array_diff_key($matching, $indexed) !== []);
    }

    /**
     * @param list<int> $products
     * @return list<int> those that lack a rule, or have one that does not match
     */
    public function differing(array $products): array
    {
        return $this->select($products, fn (array $matching, array $indexed): bool => $matching != $indexed);
    }

    /**
     * @param list<int> $products
     * @param callable(array<int, true>, array<int, true>): bool $isWrong receives the websites on which a rule matches
     *     a product, and those on which it is indexed
     * @return list<int>
     */
    private function select(array $products, callable $isWrong): array
    {
        $database = $this->shop->database;
        if (!$products || !$database->ids('SELECT 1 FROM {catalogrule} WHERE is_active LIMIT 1')) {
            return [];
        }
        $reserved = [];
        if ((new RuleConditions($database))->dependOnStockStatus()) {
            $reserved = (new Reservations($this->shop))->websitesOf($products);
        }
        $wrong = [];
        // Loaded for each call, because a rule remembers its matches.
        foreach ($this->shop->objects->create(Rules::class)->addFieldToFilter('is_active', 1) as $ruleId => $rule) {
            $rule->setProductsFilter($products);
            [$matching, $indexed] = [$rule->getMatchingProductIds(), $this->indexed($ruleId, $products)];
            foreach ($products as $id) {
                $compared = fn (array $sites): array => array_diff_key(array_filter($sites), $reserved[$id] ?? []);
                if ($isWrong($compared($matching[$id] ?? []), $compared($indexed[$id] ?? []))) {
                    $wrong[] = $id;
                }
            }
        }
        return Ids::distinct($wrong);
    }

    /**
     * @param list<int> $products
     * @return array<int, array<int, true>> by product, the websites on which it has the rule
     */
    private function indexed(int $rule, array $products): array
    {
        $sql = "SELECT DISTINCT product_id, website_id FROM {catalogrule_product} WHERE rule_id = $rule"
            . ' AND product_id IN (?)';
        $websites = [];
        foreach ($this->shop->database->rows($sql, $products) as $row) {
            $websites[(int) $row['product_id']][(int) $row['website_id']] = true;
        }
        return $websites;
    }
}
