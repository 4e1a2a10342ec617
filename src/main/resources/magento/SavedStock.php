<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use Magento\CatalogRule\Model\ResourceModel\Rule\Collection as Rules;
use Magento\Framework\App\Config\ScopeConfigInterface;

/**
 * Repairs the damage that saving the stock of a configurable product's child does to the indexes. The saving process
 * writes to them itself, after the trigger has fired.
 */
final class SavedStock
{
    private const FLAG = 'restocked';
    private const BATCH = 1000;

    private Database $database;

    public function __construct(private Shop $shop, private ViewDependencies $dependencies)
    {
        $this->database = $shop->database;
    }

    /** @param list<int> $products whose stock was saved */
    public function check(array $products): void
    {
        $sql = 'SELECT DISTINCT product_id FROM {catalog_product_super_link} WHERE product_id IN (?)';
        $hasConfigurables = $this->database->hasTable('catalog_product_super_link');
        if ($children = $hasConfigurables ? $this->database->ids($sql, $products) : []) {
            $this->database->setFlag(self::FLAG, ['ids' => Ids::distinct([...$this->checked(), ...$children])]);
            $this->queueDamaged($children);
        }
    }

    /** Repeats the checks once, because the saving process may not have finished. */
    public function checkAgain(): void
    {
        if ($checked = $this->checked()) {
            $this->queueDamaged($checked);
            $this->database->setFlag(self::FLAG, []);
        }
    }

    /** @param list<int> $children */
    private function queueDamaged(array $children): void
    {
        $this->dependencies->changed($this->lackingRules($children), [ViewDependencies::RULES]);
        $parents = $this->soldOutParents($children);
        $this->dependencies->changed($parents, [ViewDependencies::STOCK, ViewDependencies::PRICE]);
    }

    /** @return list<int> */
    private function checked(): array
    {
        return $this->database->flag(self::FLAG)['ids'] ?? [];
    }

    /**
     * Only the Admin and cron have the plugins that pass a parent's catalog rules on to its children.
     *
     * @param list<int> $children
     * @return list<int>
     */
    private function lackingRules(array $children): array
    {
        $lacking = [];
        $hasRules = $children && $this->database->ids('SELECT 1 FROM {catalogrule} WHERE is_active LIMIT 1');
        foreach ($hasRules ? array_chunk($children, self::BATCH) : [] as $batch) {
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

    /**
     * Magento marks a parent as in stock in the default stock whenever a child is restocked, even in another stock.
     *
     * A child's default source item counts too, because Magento marks the parent before the child. An update in between
     * would mark it as sold out, which neither a later update nor a rebuild undoes.
     *
     * @param list<int> $children
     * @return list<int> their parents that are marked so, although no child is available
     */
    private function soldOutParents(array $children): array
    {
        $link = (new Products($this->database))->linkColumn();
        $settings = $this->shop->objects->get(ScopeConfigInterface::class);
        $backorders = (int) $settings->getValue('cataloginventory/item_options/backorders');
        $availableChild = "SELECT 1 FROM {catalog_product_super_link} sibling
            JOIN {catalog_product_entity} c ON c.entity_id = sibling.product_id AND NOT c.required_options
            JOIN {cataloginventory_stock_status} cs ON cs.product_id = c.entity_id
            JOIN {cataloginventory_stock_item} item ON item.product_id = c.entity_id
            LEFT JOIN {inventory_source_item} si ON si.sku = c.sku AND si.source_code = 'default'
            WHERE sibling.parent_id = l.parent_id AND (cs.stock_status
                OR si.status AND (si.quantity > 0 OR IF(item.use_config_backorders, $backorders, item.backorders)))";
        $sql = "SELECT DISTINCT p.entity_id FROM {catalog_product_super_link} l
            JOIN {catalog_product_entity} p ON p.$link = l.parent_id
            JOIN {cataloginventory_stock_status} s ON s.product_id = p.entity_id AND s.stock_status
            WHERE l.product_id IN (?) AND NOT EXISTS ($availableChild)";
        $parents = fn (array $batch): array => $this->database->ids($sql, $batch);
        return Ids::distinct(array_merge(...array_map($parents, array_chunk($children, self::BATCH))));
    }
}
