<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Changelog;

use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Shop\Shop;
use IndexerCoordinator\Cron\Shop\StandardIndexers;
use Magento\Framework\Indexer\Config\DependencyInfoProviderInterface;
use Magento\Framework\Mview\ViewInterface;

/** The views that are updated by schedule, and which of them read each other's indexes. */
final class Views
{
    public const STOCK = 'cataloginventory_stock';
    public const STOCKS = [self::STOCK, Products::INVENTORY];
    public const CATEGORIES = 'catalog_product_category';
    public const RULES = 'catalogrule_product';
    public const ATTRIBUTES = 'catalog_product_attribute';
    public const PRICE = 'catalog_product_price';
    public const SEARCH = 'catalogsearch_fulltext';
    /** The views that read the links, stock or options of a product. */
    public const PRODUCT_VIEWS = [
        ...self::STOCKS, self::CATEGORIES, self::RULES, self::ATTRIBUTES, self::PRICE, self::SEARCH,
    ];
    /**
     * What each view reads, although Magento does not declare it. Their indexers have the same ids.
     * IndexReaders.java has the same table.
     */
    public const UNDECLARED_SOURCES = [
        self::RULES => [Products::CATEGORY_TREE, self::CATEGORIES, Products::INVENTORY],
        self::ATTRIBUTES => [self::CATEGORIES],
        self::PRICE => [...self::STOCKS, self::RULES],
        self::SEARCH => [Products::CATEGORY_TREE, Products::INVENTORY],
    ];

    /** @var array<string, ViewQueue> in Magento's order, except that each view follows its sources */
    public readonly array $queues;
    /** @var array<string, list<string>> by view of an extension, the earlier views that it may read */
    public readonly array $awaited;

    /** The head of the search changelog before this process first compared documents. */
    public ?int $comparedAt = null;

    /** @var array<string, list<string>> the views that each view reads from */
    private array $sources = self::UNDECLARED_SOURCES;

    private Products $products;

    /** @param array<string, ViewInterface> $views by id, in Magento's order */
    public function __construct(Shop $shop, array $views)
    {
        $this->products = new Products($shop->database);
        $dependencies = $shop->objects->get(DependencyInfoProviderInterface::class);
        $indexers = $shop->indexers();
        foreach ($indexers as $id => $indexer) {
            $declared = array_intersect($dependencies->getIndexerIdsToRunBefore($id), array_keys($indexers));
            foreach (array_merge(...array_map($shop->sharingIndex(...), $declared)) as $source) {
                $this->sources[$indexer['view_id']][] = $indexers[$source]['view_id'];
            }
        }
        $queues = $visited = [];
        $visit = function (string $id) use (&$visit, &$queues, &$visited, $shop, $views): void {
            if (isset($views[$id]) && !isset($visited[$id])) {
                $visited[$id] = true;
                array_map($visit, $this->sourcesOf($id));
                $queues[$id] = new ViewQueue($shop->database, $views[$id]);
            }
        };
        array_map($visit, array_keys($views));
        $this->queues = $queues;
        $this->awaited = $this->findAwaited($shop);
    }

    /** @return array<string, list<string>> */
    private function findAwaited(Shop $shop): array
    {
        $awaited = $earlier = [];
        foreach (array_keys($this->queues) as $id) {
            if (!array_intersect([$id, ...$shop->indexersOf($id)], StandardIndexers::ALL)) {
                $catalog = array_intersect($earlier, StandardIndexers::CATALOG);
                $read = array_merge($catalog, ...array_map($this->sourcesOf(...), [$id, ...$catalog]));
                $awaited[$id] = array_values(array_intersect($earlier, $read));
            }
            $earlier[] = $id;
        }
        return $awaited;
    }

    /** @return list<string> */
    public function sourcesOf(string $view): array
    {
        return $this->sources[$view] ?? [];
    }

    public function isOfExtension(string $view): bool
    {
        return isset($this->awaited[$view]);
    }

    /** @return list<string> its sources, and those that an extension may have left undeclared */
    public function before(string $view): array
    {
        return $this->awaited[$view] ?? $this->sourcesOf($view);
    }

    /**
     * Writes the changelog rows that a trigger would have written. Like those, they count towards whenBehind.
     *
     * @param list<int> $products
     * @param list<string> $views
     */
    public function changed(array $products, array $views): void
    {
        foreach (array_intersect_key($this->queues, array_flip($views)) as $id => $queue) {
            if ($products && $queue->log->exists()) {
                $queue->log->append($this->products->entitiesIn($id, $products));
            }
        }
    }

    /** The view that passes changes on to this dependent, or the dependent itself if that view is updated on save. */
    public function firstScheduled(string $source, string $dependent): string
    {
        return isset($this->queues[$source]) ? $source : $dependent;
    }

    /** A comparison of documents makes search load its labels early, so later changes need a new process. */
    public function beforeComparingDocuments(): void
    {
        $search = $this->queues[self::SEARCH] ?? null;
        if ($this->comparedAt === null && $search?->log->exists()) {
            $this->comparedAt = $search->log->head();
        }
    }

    /** Whether a product was deleted that the price view, which reports deletions, has not processed. */
    public function isDeletionPending(): bool
    {
        $price = $this->queues[self::PRICE] ?? null;
        return $price?->log->exists() && $this->products->deleted($price->unprocessed());
    }
}
