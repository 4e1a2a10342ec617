<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use Magento\Catalog\Model\Indexer\Product\Price\DimensionCollectionFactory;
use Magento\Catalog\Model\Indexer\Product\Price\TableMaintainer;
use Magento\Framework\Indexer\Config\DependencyInfoProviderInterface;

/**
 * Queues entities again for views that indexed them from outdated data. Magento's cron leaves them stale.
 *
 * An entity is outdated in a view if one of the view's sources had not indexed it yet. It is queued again as soon as
 * the source has done so, by an update or by a rebuild.
 */
final class ViewDependencies
{
    private const STOCK = 'cataloginventory_stock';
    /** If more entities are outdated in a view, it repeats everything that its sources index. */
    private const MAX_OUTDATED = 20000;

    /** @var array<string, list<string>> the views that each view reads from; Magento does not declare these two */
    private array $sources = ['catalog_product_price' => [self::STOCK, 'catalogrule_product']];

    /** @param array<string, ViewQueue> $queues */
    public function __construct(private Shop $shop, private array $queues)
    {
        $dependencies = $shop->objects->get(DependencyInfoProviderInterface::class);
        $indexers = $shop->indexers();
        foreach ($indexers as $id => $indexer) {
            $declared = array_intersect($dependencies->getIndexerIdsToRunBefore($id), array_keys($indexers));
            foreach (array_merge(...array_map($shop->sharingIndex(...), $declared)) as $source) {
                $this->sources[$indexer['view_id']][] = $indexers[$source]['view_id'];
            }
        }
    }

    /**
     * Must be called before the rows are acknowledged, so that a killed run repeats it.
     *
     * @param list<int> $entities the ids that the view has just indexed
     * @param list<string> $except dependents that need no requeuing
     */
    public function indexed(ViewQueue $queue, array $entities, array $except = []): void
    {
        $queue->record->outdated = $this->outdated($queue, $entities);
        $mispriced = $queue->id === self::STOCK ? $this->mispriced($entities) : [];
        foreach (array_diff_key($this->queues, array_flip($except)) as $id => $dependent) {
            // A view without a changelog reports its own failure.
            if (in_array($queue->id, $this->sources[$id] ?? [], true) && $dependent->log->exists()) {
                $this->requeue($dependent, $entities, $mispriced);
            }
        }
    }

    /**
     * @param list<int> $indexed
     * @return list<int>|null null if there are too many
     */
    private function outdated(ViewQueue $queue, array $indexed): ?array
    {
        $candidates = $queue->record->outdated === null ? null : [...$queue->record->outdated, ...$indexed];
        $waiting = [];
        foreach (array_intersect_key($this->queues, array_flip($this->sources[$queue->id] ?? [])) as $source) {
            if ($source->record->outdated === null) {
                return self::limited($candidates);
            }
            $unprocessed = $source->log->exists() ? $source->unprocessed() : [];
            $waiting = [...$waiting, ...$source->record->outdated, ...$unprocessed];
        }
        return self::limited(array_intersect($candidates ?? $waiting, $waiting));
    }

    /**
     * @param array<int>|null $ids
     * @return list<int>|null
     */
    private static function limited(?array $ids): ?array
    {
        $distinct = array_keys(array_flip($ids ?? []));
        return $ids === null || count($distinct) > self::MAX_OUTDATED ? null : $distinct;
    }

    /**
     * @param list<int> $indexed the ids that the source has just indexed
     * @param list<int> $mispriced
     */
    private function requeue(ViewQueue $dependent, array $indexed, array $mispriced): void
    {
        $stale = [...$mispriced, ...array_intersect($indexed, $dependent->record->outdated ?? $indexed)];
        if (RebuildCheckpoint::find($this->shop->database, $dependent->id) !== null) {
            // The rebuild will cover the dependent's own rows, although it may have read the source too early.
            $stale = [...$stale, ...array_intersect($indexed, $dependent->unprocessed())];
        } elseif ($stale) {
            $stale = array_diff($stale, $dependent->unprocessed());
        }
        if ($stale) {
            $dependent->requeue(array_values(array_unique($stale)));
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
