<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\TestShop;
use RuntimeException;

/** Times each change from its save until no catalog view has a pending changelog row for its product. */
final class IndexDelays
{
    private const POLL_SECONDS = 0.2;
    /** The views whose changelogs hold product ids. */
    private const PRODUCT_VIEWS = [
        'catalog_product_attribute',
        'catalog_product_category',
        'catalog_product_price',
        'cataloginventory_stock',
        'catalogrule_product',
        'catalogsearch_fulltext',
    ];

    /** @var array<int, float> by product, when its pending change was saved */
    private array $savedAt = [];
    /** @var list<float> */
    private array $delays = [];
    private float $polledAt = 0.0;

    public function __construct(private TestShop $shop)
    {
    }

    /** @param list<int> $products those that have just been saved */
    public function start(array $products): void
    {
        $this->savedAt += array_fill_keys($products, microtime(true));
    }

    /** Also queries while nothing is pending, so that it costs the database the same on every side. */
    public function poll(): void
    {
        if (microtime(true) - $this->polledAt >= self::POLL_SECONDS) {
            $this->recordIndexed();
        }
    }

    /**
     * Call this when indexing has ended.
     *
     * @return list<float> in seconds, one for each change
     */
    public function finish(): array
    {
        $this->recordIndexed();
        if ($this->savedAt) {
            throw new RuntimeException('These products were not indexed: ' . implode(', ', array_keys($this->savedAt)));
        }
        return $this->delays;
    }

    private function recordIndexed(): void
    {
        $pending = array_flip($this->pendingProducts());
        $this->polledAt = microtime(true);
        foreach (array_diff_key($this->savedAt, $pending) as $product => $saved) {
            $this->delays[] = $this->polledAt - $saved;
            unset($this->savedAt[$product]);
        }
    }

    /** @return list<int> read in one statement, because a view can queue a product for another view */
    private function pendingProducts(): array
    {
        $queries = array_map(self::pendingEntities(...), self::PRODUCT_VIEWS);
        $queries[] = 'SELECT entity_id FROM {catalog_product_entity} JOIN {inventory_source_item} USING (sku)
            WHERE source_item_id IN (' . self::pendingEntities('inventory') . ')';
        return array_column($this->shop->sql(implode(' UNION ALL ', $queries)), 'entity_id');
    }

    private static function pendingEntities(string $view): string
    {
        return 'SELECT entity_id FROM {' . $view . "_cl}
            WHERE version_id > (SELECT COALESCE(version_id, 0) FROM {mview_state} WHERE view_id = '$view')";
    }
}
