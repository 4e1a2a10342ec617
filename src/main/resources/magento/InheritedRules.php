<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use Magento\CatalogRule\Model\ResourceModel\Rule\Collection as Rules;

/**
 * Finds children that have lost the catalog rules of their configurable product. The process that saves stock in a
 * non-default source indexes rules itself, but only the Admin and cron have the plugins that pass them on to children.
 */
final class InheritedRules
{
    private const FLAG = 'restocked';
    private const BATCH = 1000;

    private Database $database;

    public function __construct(private Shop $shop)
    {
        $this->database = $shop->database;
    }

    /**
     * @param list<int> $products whose stock was saved
     * @return list<int> those that lack a rule
     */
    public function check(array $products): array
    {
        $sql = 'SELECT DISTINCT product_id FROM {catalog_product_super_link} WHERE product_id IN (?)'
            . ' AND EXISTS (SELECT 1 FROM {catalogrule} WHERE is_active)';
        $hasConfigurables = $this->database->hasTable('catalog_product_super_link');
        $children = $hasConfigurables ? $this->database->ids($sql, $products) : [];
        if ($children) {
            $this->database->setFlag(self::FLAG, ['ids' => Ids::distinct([...$this->checked(), ...$children])]);
        }
        return $this->lacking($children);
    }

    /**
     * Repeats the checks once, because the saving process may not have reached the rules yet.
     *
     * @param callable(list<int>): void $queue receives the products before they count as handled
     */
    public function find(callable $queue): void
    {
        if ($checked = $this->checked()) {
            $queue($this->lacking($checked));
            $this->database->setFlag(self::FLAG, []);
        }
    }

    /** @return list<int> */
    private function checked(): array
    {
        return $this->database->flag(self::FLAG)['ids'] ?? [];
    }

    /**
     * @param list<int> $children
     * @return list<int>
     */
    private function lacking(array $children): array
    {
        $lacking = [];
        foreach (array_chunk($children, self::BATCH) as $batch) {
            // Loaded for each batch, because a rule remembers its matches.
            foreach ($this->shop->objects->create(Rules::class)->addFieldToFilter('is_active', 1) as $id => $rule) {
                $rule->setProductsFilter($batch);
                $sql = 'SELECT product_id, COUNT(DISTINCT website_id) AS websites FROM {catalogrule_product}'
                    . " WHERE rule_id = $id AND product_id IN (?) GROUP BY 1";
                $indexed = array_column($this->database->rows($sql, $batch), 'websites', 'product_id');
                foreach (array_intersect_key($rule->getMatchingProductIds(), array_flip($batch)) as $child => $sites) {
                    if (count(array_filter($sites)) > ($indexed[$child] ?? 0)) {
                        $lacking[] = $child;
                    }
                }
            }
        }
        return Ids::distinct($lacking);
    }
}
