<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

use Magento\Catalog\Model\CategoryRepository;
use Magento\Catalog\Model\ProductCategoryList;
use Magento\CatalogRule\Model\Indexer\IndexBuilder;
use Magento\Elasticsearch\Model\Adapter\Elasticsearch;
use Magento\Elasticsearch\Model\ResourceModel\Index;
use Magento\Indexer\Model\ProcessManager;
use Magento\Inventory\Model\IsProductAssignedToStock\CacheStorage;

/** The indexers and their views. The price index is in a dimension table. */
final class Indexing
{
    private const INDEXERS = [
        'catalogrule_rule' => ['view_id' => 'catalogrule_rule'],
        'cataloginventory_stock' => ['view_id' => 'cataloginventory_stock'],
        'catalog_product_price' => ['view_id' => 'catalog_product_price', 'dependencies' => ['catalogrule_rule']],
        'customer_grid' => ['view_id' => 'grid_view'],
    ];

    /** Added by the setting "storefront". As in Magento 2.4.8, some come after the price index that reads them. */
    private const STOREFRONT = [
        'catalogrule_product' => ['view_id' => 'catalogrule_product'],
        'catalog_product_category' => ['view_id' => 'catalog_product_category'],
        'catalog_category_product' => ['view_id' => 'catalog_category_product'],
        'catalog_product_attribute' => ['view_id' => 'catalog_product_attribute'],
        'inventory' => ['view_id' => 'inventory'],
        self::SEARCH => ['view_id' => self::SEARCH, 'dependencies' => ['catalog_product_price']],
    ];

    private const SEARCH = 'catalogsearch_fulltext';
    private const BATCH_SIZE = 1000;

    /** @var array<string, object> by view, its state object */
    private array $states = [];
    public readonly ProductCategoryList $categories;
    public readonly CategoryRepository $categoryTree;
    public readonly ?CacheStorage $assignments;
    public readonly Index $searchIndex;
    public readonly Stub $ruleGroups;
    public readonly IndexBuilder $rules;
    public readonly ProcessManager $processes;
    /** Keeps the manual command's stamps apart from ours, as the start of a real Magento would. */
    private int $clockSkew = 0;

    public function __construct(
        private Storage $storage,
        private Cache $cache,
        private Elasticsearch $search,
        private States $statuses
    ) {
        $this->processes = new ProcessManager($storage);
        // A subclass, like the interceptor of a class that has plugins.
        $this->categories = new class () extends ProductCategoryList {
        };
        $this->categoryTree = new CategoryRepository();
        $this->assignments = class_exists(CacheStorage::class) ? new CacheStorage() : null;
        $this->searchIndex = Storage::setting('search-index') === ''
            ? new Index($this->categoryTree)
            : new class ($this->categoryTree) extends Index {
            };
        $this->ruleGroups = new Stub(execute: function () use ($storage): void {
            $storage->fault('rule-groups');
            Storage::trace('refill rule groups');
        });
        $this->rules = new IndexBuilder($this->ruleGroups);
    }

    /** @return array<string, array<string, mixed>> */
    public static function indexers(): array
    {
        $indexers = self::INDEXERS + (Storage::setting('storefront') === '' ? [] : self::STOREFRONT);
        if (Storage::setting('shared-rules') !== '') {
            $indexers['catalogrule_rule']['shared_index'] = 'catalogrule';
            $indexers['catalogrule_product']['shared_index'] = 'catalogrule';
        }
        $feed = ['feed' => ['view_id' => 'feed_view']];
        return match (Storage::setting('extension')) {
            '' => $indexers,
            'first' => $feed + $indexers,
            'last' => $indexers + $feed,
            'source of search' => array_diff_key($indexers, [self::SEARCH => true]) + $feed
                + [self::SEARCH => ['view_id' => self::SEARCH, 'dependencies' => ['catalog_product_price', 'feed']]],
        };
    }

    public function indexer(string $id): Stub
    {
        $column = fn ($name) => $this->storage->query(
            "SELECT $name FROM m2_indexer_state WHERE indexer_id = '$id'"
        )[0] ?? null;
        $abandoned = $this->statuses->isAbandoned("INDEXER$id", $column('status'));
        $status = $abandoned ? 'invalid' : $column('status') ?? 'invalid';
        return new Stub(
            getTitle: $id,
            getView: fn () => $this->view(self::indexers()[$id]['view_id']),
            getStatus: $status,
            isValid: $status === 'valid',
            isInvalid: $status === 'invalid',
            getState: new Stub(
                getId: $column('state_id'),
                getUpdated: $column('updated'),
                getData: $column,
                getStatus: $status,
                setStatus: fn ($next) => new Stub(save: fn () => $this->setStatus($id, $next)),
                save: fn () => $this->storage->query("INSERT INTO m2_indexer_state (indexer_id) VALUES ('$id')"),
            ),
        );
    }

    public function view(string $id): Stub
    {
        $column = fn ($name) => $this->storage->query("SELECT $name FROM m2_mview_state WHERE view_id = '$id'")[0];
        return new Stub(
            getId: $id,
            isEnabled: fn () => $column('mode') === 'enabled',
            isIdle: fn () => $column('status') === 'idle'
                || $this->statuses->isAbandoned("MVIEW$id", $column('status')),
            getState: fn () => $this->states[$id] ??= new ViewState($this->storage, $id),
            setState: fn ($state) => $this->states[$id] = $state,
            getChangelog: new Stub(
                getName: "{$id}_cl",
                getColumnName: 'entity_id',
                getVersion: fn () => (int) $this->storage->query("SELECT MAX(version_id) FROM m2_{$id}_cl")[0],
                getList: fn ($from, $to) => $this->storage->query(
                    "SELECT DISTINCT entity_id FROM m2_{$id}_cl WHERE version_id > $from AND version_id <= $to"
                ),
            ),
        );
    }

    public function rebuildIfInvalid(string $id): void
    {
        $this->storage->fault("before-rebuild-$id");
        $shared = array_filter(self::indexers(), fn ($other) => isset($other['shared_index']));
        $twins = isset($shared[$id]) ? array_keys($shared) : [];
        $statuses = array_map(fn ($twin) => $this->indexer($twin)->getStatus(), $twins);
        if ($this->indexer($id)->isInvalid() && !in_array('suspended', $statuses, true)) {
            $this->rebuild($id, 'rebuild');
        }
    }

    /** @param list<string> $arguments */
    public function reindexManually(array $arguments): void
    {
        $this->clockSkew = 1 + (int) Storage::setting('periodic-reindexes');
        foreach (array_diff($arguments, ['--reset']) as $id) {
            if (in_array('--reset', $arguments, true) || $this->indexer($id)->getStatus() !== 'working') {
                $this->rebuild($id, 'manual');
            }
        }
    }

    private static function runPeriodicReindex(): void
    {
        $arguments = array_filter(explode(' ', Storage::setting('periodic-reindex')));
        if ($arguments) {
            file_put_contents('var/periodic-reindexes', (int) Storage::setting('periodic-reindexes') + 1);
            proc_close(proc_open([PHP_BINARY, __DIR__ . '/reindex.php', ...$arguments], [], $pipes));
        }
    }

    /**
     * Like Magento, moves the view to the highest committed version, even if the rebuild then fails.
     *
     * @param string $label starts the name of its fault point, and its line in the trace
     */
    private function rebuild(string $id, string $label): void
    {
        $view = $this->indexer($id)->getView();
        $this->setStatus($id, 'working');
        if ($view->isEnabled()) {
            $this->setView($view, "status = 'suspended', version_id = {$view->getChangelog()->getVersion()}");
        }
        $status = 'invalid';
        try {
            $this->processes->execute();
            $this->storage->fault("$label-$id");
            if ($label === 'rebuild') {
                self::runPeriodicReindex();
            }
            if ($id === self::SEARCH) {
                $this->search->write(1);
            }
            Storage::trace("$label $id");
            $this->cache->register(["all_$id", ...array_filter([Storage::setting('tag-of-rebuilds')])]);
            $status = Storage::setting("invalidated-$id") === '' ? 'valid' : 'invalid';
        } finally {
            $this->storage->query('ROLLBACK');
            if ($status === 'invalid' || $this->indexer($id)->getStatus() === 'working') {
                $this->setStatus($id, $status);
            }
            $this->storage->fault("resume-$id");
            $this->setView($view, "status = 'idle'");
        }
        $this->validateSharedIndex($id);
        $this->storage->fault("rebuilt-$id");
    }

    private function validateSharedIndex(string $id): void
    {
        if (!isset(self::indexers()[$id]['shared_index'])) {
            return;
        }
        foreach (array_keys(array_filter(self::indexers(), fn ($other) => isset($other['shared_index']))) as $twin) {
            $this->setStatus($twin, 'working');
            $this->setStatus($twin, 'valid');
        }
    }

    public function update(Stub $view, object $walker): void
    {
        $id = $view->getId();
        if ($this->indexer($id)->getStatus() === 'suspended' || !$view->isIdle()) {
            return;
        }
        $this->storage->fault("before-$id");
        $log = $view->getChangelog();
        $head = $log->getVersion();
        $from = $view->getState()->getVersionId();
        $this->statuses->lockFor("MVIEW$id", 'working');
        $this->setView($view, "status = 'working'");
        try {
            $this->cache->around(function () use ($id, $log, $from, $head, $walker): void {
                foreach (self::batches($walker, $log, $from, $head) as $changed) {
                    if (Storage::setting('view-stops-early') !== '') {
                        break;
                    }
                    $changed = Storage::setting('discard') === '' ? $changed : [];
                    array_map(fn ($entity) => $this->index($id, (int) $entity), $changed);
                }
                $this->storage->fault($id);
            });
        } finally {
            $this->statuses->lockFor("MVIEW$id", 'idle');
            $this->setView($view, "status = IF(status = 'suspended', status, 'idle')");
        }
        $view->getState()->loadByView($id)->setVersionId($head)->save();
        $this->storage->fault("after-$id");
    }

    private static function batches(object $walker, Stub $log, int $from, int $head): iterable
    {
        if (Storage::setting('reads-changelog') === $log->getName()) {
            yield $log->getList($from, $head); // Like a feed of Magento_DataExporter.
            return;
        }
        if (Storage::setting('walker') !== '') {
            // A faulty view asks for one batch of versions, and then stores the last version.
            $to = Storage::setting('view-asks-for-one-batch') === '' ? $head : $from + self::BATCH_SIZE;
            yield from $walker->walk($log, $from, $to, self::BATCH_SIZE);
            return;
        }
        while ($from < $head && $changed = $walker->walk($log, $from, $head, self::BATCH_SIZE)) {
            yield $changed;
            $from += self::BATCH_SIZE;
        }
    }

    public function clean(Stub $view): void
    {
        $version = $view->getState()->loadByView($view->getId())->getVersionId();
        $this->storage->query("DELETE FROM m2_{$view->getId()}_cl WHERE version_id < $version");
    }

    private function setView(Stub $view, string $change): void
    {
        $this->storage->query(
            "UPDATE m2_mview_state SET $change, updated = UTC_TIMESTAMP() WHERE view_id = '{$view->getId()}'"
        );
    }

    private function index(string $view, int $entity): void
    {
        Storage::trace("index $view $entity");
        if (Availability::isActive()) {
            (new Availability($this->storage))->index($view, $entity);
        }
        if ($view === self::SEARCH && Storage::setting('categories-of-search') !== '') {
            Storage::trace('categories ' . $this->searchIndex->names(Storage::setting('categories-of-search')));
        }
        if ($view === self::SEARCH && Extensions::label($entity) !== null) {
            Storage::trace("label $entity " . Extensions::label($entity));
        }
        if ($view === 'catalogrule_product' && $this->categories->of($entity) !== '') {
            Storage::trace("rules of {$this->categories->of($entity)}");
        }
        if ($this->assignments !== null) {
            Storage::trace("assignment in $view: {$this->assignments->of($entity)}");
        }
        if ($view === 'catalogrule_product') {
            $this->rules->reindexById();
        }
        if ($view === 'catalogrule_rule') {
            $this->cache->register(['cat_p']);
            return;
        }
        if ($view === self::SEARCH && Documents::areActive()) {
            Documents::update($entity, $this->storage, $this->cache, $this->search->send(...));
            return;
        }
        if ($view === self::SEARCH) {
            $this->search->write($entity);
        }
        if ($view === 'catalog_product_price' && Pages::areActive()) {
            (new Pages($this->storage))->indexPrice($entity);
        }
        if ($view === self::SEARCH && Pages::areActive()) {
            $this->cache->register((new Pages($this->storage))->writeDocument($entity));
            return;
        }
        if ($view === self::SEARCH && Storage::setting('search-has-no-tags') !== '') {
            return;
        }
        if ($view !== 'cataloginventory_stock') {
            $this->cache->register([$view === 'grid_view' ? "grid_$entity" : "cat_p_$entity"]);
            return;
        }
        // The stock view purges only if it changes the index, so repeating it purges nothing.
        $this->storage->query("UPDATE m2_cataloginventory_stock_status SET stock_status = source_status
            WHERE product_id = $entity");
        if ($this->storage->query('SELECT ROW_COUNT()')[0] > 0) {
            $this->cache->register(["cat_p_$entity", 'cat_c_3']);
        }
    }

    private function setStatus(string $id, string $status): void
    {
        $this->statuses->setIndexer($id, $status, $this->clockSkew);
    }
}
