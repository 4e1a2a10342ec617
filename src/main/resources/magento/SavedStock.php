<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use Magento\CatalogRule\Model\ResourceModel\Rule\Collection as Rules;
use Magento\Framework\App\Config\ScopeConfigInterface;

/**
 * Repairs the damage that saving the stock of a configurable or bundle product's child does to the indexes. The saving
 * process writes to them itself, after the trigger has fired.
 */
final class SavedStock
{
    private const FLAG = 'restocked';
    private const BATCH = 1000;

    private Database $database;
    private BundleStock $bundles;

    public function __construct(private Shop $shop, private ViewDependencies $dependencies)
    {
        $this->database = $shop->database;
        $this->bundles = new BundleStock($shop, $dependencies);
    }

    /** @param list<int> $products whose stock was saved */
    public function check(array $products): void
    {
        $this->track(Ids::distinct([...$this->variants($products), ...$this->bundles->childrenAmong($products)]));
    }

    /**
     * Editing a product saves its stock too. Unchanged stock fires no trigger, but Magento still indexes its bundles.
     *
     * @param list<int> $products
     */
    public function checkEdited(array $products): void
    {
        $this->track($this->bundles->childrenAmong($products));
    }

    /** The saving process may not have finished. Two scheduled runs repeat a check, which spans at least a minute. */
    public function checkAgain(): void
    {
        ['ids' => $recent, 'earlier' => $earlier] = $this->checked();
        if ($children = Ids::distinct([...$recent, ...$earlier])) {
            $this->repair($children);
            $this->database->setFlag(self::FLAG, $recent ? ['earlier' => $recent] : []);
        }
    }

    /** @param list<int> $children */
    private function track(array $children): void
    {
        if ($children) {
            $checked = $this->checked();
            $checked['ids'] = Ids::distinct([...$checked['ids'], ...$children]);
            $this->database->setFlag(self::FLAG, $checked);
            $this->repair($children);
        }
    }

    /** @param list<int> $children */
    private function repair(array $children): void
    {
        $variants = $this->variants($children);
        $this->dependencies->changed($this->lackingRules($variants), [ViewDependencies::RULES]);
        array_map($this->markParentsAsSoldOut(...), array_chunk($variants, self::BATCH));
        array_map($this->bundles->correct(...), array_chunk($children, self::BATCH));
    }

    /**
     * @param list<int> $products
     * @return list<int> those that are children of a configurable product
     */
    private function variants(array $products): array
    {
        $sql = 'SELECT DISTINCT product_id FROM {catalog_product_super_link} WHERE product_id IN (?)';
        return $this->database->hasTable('catalog_product_super_link') ? $this->database->ids($sql, $products) : [];
    }

    /** @return array{ids: list<int>, earlier: list<int>} the children saved since and before the last scheduled run */
    private function checked(): array
    {
        $flag = $this->database->flag(self::FLAG);
        return ['ids' => $flag['ids'] ?? [], 'earlier' => $flag['earlier'] ?? []];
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
        $hasRules = (bool) $this->database->ids('SELECT 1 FROM {catalogrule} WHERE is_active LIMIT 1');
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
     * The stock view cannot be used to undo that. If it ran while a child is being restocked, it would mark the parent
     * as sold out, which neither a later update nor a rebuild reverses. So one statement checks and writes.
     *
     * @param list<int> $children
     */
    private function markParentsAsSoldOut(array $children): void
    {
        $parents = $this->selectSoldOutParents('l.product_id', $children);
        if ($this->database->hasTable('inventory_source_item') && $wrong = $this->database->ids($parents)) {
            // Queued first, in case the run is killed. The price view also purges them, and queues them for search.
            $this->dependencies->changed($wrong, [ViewDependencies::PRICE]);
            // The statement locks the rows that it reads, so it leaves out the other families.
            $parents = $this->selectSoldOutParents('p.entity_id', $wrong);
            $this->database->execute("UPDATE {cataloginventory_stock_status} marked
                JOIN ($parents) parent ON parent.entity_id = marked.product_id SET marked.stock_status = 0");
        }
    }

    /**
     * A child's default source item counts as stock too, because Magento saves it first, then marks the parent, and
     * only then the child. An enabled child without a status counts until the stock view has indexed it.
     *
     * @param list<int> $ids the values of the column to select by
     * @return string a query for the parents that are marked as in stock, although no child is available
     */
    private function selectSoldOutParents(string $column, array $ids): string
    {
        $link = (new Products($this->database))->linkColumn();
        $enabled = "SELECT 1 FROM {catalog_product_entity_int} v JOIN {eav_attribute} USING (attribute_id)
            WHERE v.$link = c.$link AND attribute_code = 'status' AND v.value = 1";
        $hasStock = "cs.stock_status OR NOT {$this->itemOption('manage_stock')}
            OR si.status AND (si.quantity > {$this->itemOption('min_qty')} OR {$this->itemOption('backorders')})";
        // In Adobe Commerce, each scheduled version of a parent has its own children.
        $availableChild = "SELECT 1 FROM {catalog_product_entity} version
            JOIN {catalog_product_super_link} sibling ON sibling.parent_id = version.$link
            JOIN {catalog_product_entity} c ON c.entity_id = sibling.product_id AND NOT c.required_options
            LEFT JOIN {cataloginventory_stock_status} cs ON cs.product_id = c.entity_id
            LEFT JOIN {cataloginventory_stock_item} item ON item.product_id = c.entity_id
            LEFT JOIN {inventory_source_item} si ON si.sku = c.sku AND si.source_code = 'default'
            WHERE version.entity_id = p.entity_id AND IF(cs.product_id IS NULL, EXISTS ($enabled), $hasStock)";
        return "SELECT DISTINCT p.entity_id FROM {catalog_product_super_link} l
            JOIN {catalog_product_entity} p ON p.$link = l.parent_id
            JOIN {cataloginventory_stock_status} s ON s.product_id = p.entity_id AND s.stock_status
            WHERE $column IN (" . implode(',', $ids) . ") AND NOT EXISTS ($availableChild)";
    }

    /** An SQL expression for a stock item's own value, or else the shop's. */
    private function itemOption(string $name): string
    {
        $settings = $this->shop->objects->get(ScopeConfigInterface::class);
        $default = (float) $settings->getValue("cataloginventory/item_options/$name");
        return "IF(item.use_config_$name, $default, item.$name)";
    }
}
