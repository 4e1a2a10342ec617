<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use Magento\Catalog\Model\Indexer\Product\Price\DimensionCollectionFactory;
use Magento\Catalog\Model\Indexer\Product\Price\TableMaintainer;
use Magento\Framework\Indexer\Config\DependencyInfoProviderInterface;
use Magento\Framework\Mview\ViewInterface;

/** Queues entities again for views that indexed them from outdated data. Magento's cron leaves them stale. */
final class ViewDependencies
{
    private const STOCK = 'cataloginventory_stock';

    /** @var array<string, list<string>> the views that each view reads from; Magento omits the first pair */
    private array $sources = ['catalog_product_price' => [self::STOCK]];

    /** @param array<string, ViewInterface> $views */
    public function __construct(private Shop $shop, private array $views)
    {
        $dependencies = $shop->objects->get(DependencyInfoProviderInterface::class);
        $indexers = $shop->indexers();
        foreach ($indexers as $id => $indexer) {
            foreach (array_intersect($dependencies->getIndexerIdsToRunBefore($id), array_keys($indexers)) as $source) {
                $this->sources[$indexer['view_id']][] = $indexers[$source]['view_id'];
            }
        }
    }

    /** @return array<string, ViewInterface> */
    public function dependents(string $source): array
    {
        return array_filter(
            $this->views,
            fn (ViewInterface $view): bool => in_array($source, $this->sources[$view->getId()] ?? [], true)
        );
    }

    /** @param list<int> $changed the ids that the source view has just indexed */
    public function requeue(string $source, array $changed): void
    {
        $mispriced = $source === self::STOCK ? $this->mispriced($changed) : [];
        foreach ($this->dependents($source) as $id => $view) {
            $log = $view->getChangelog();
            if (!$this->shop->database->hasTable($log->getName())) {
                continue; // That view reports its own failure.
            }
            $indexed = $log->getList(0, (int) $view->getState()->loadByView($id)->getVersionId());
            $stale = array_values(array_unique([...$mispriced, ...array_intersect($changed, $indexed)]));
            $this->shop->database->insert($log->getName(), $log->getColumnName(), $stale);
        }
    }

    /**
     * Magento drops sold-out products from the price index, and does not restore them when stock arrives.
     *
     * @param list<int> $products
     * @return list<int> products that have stock but no price, or a price but no stock
     */
    private function mispriced(array $products): array
    {
        $database = $this->shop->database;
        $tables = $this->shop->objects->get(TableMaintainer::class);
        $unpriced = $products;
        foreach ($this->shop->objects->get(DimensionCollectionFactory::class)->create() as $dimensions) {
            $table = $tables->getMainTableByDimensions($dimensions);
            $priced = $database->ids("SELECT DISTINCT entity_id FROM $table WHERE entity_id IN (?)", $unpriced);
            $unpriced = array_diff($unpriced, $priced);
        }
        $stock = 'SELECT product_id FROM {cataloginventory_stock_status} WHERE product_id IN (?)';
        return [
            ...$database->ids("$stock AND stock_status = 1", $unpriced),
            ...$database->ids("$stock AND stock_status <> 1", array_diff($products, $unpriced)),
        ];
    }
}
