<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

use ErrorException;
use Magento\Elasticsearch\Model\Adapter\Elasticsearch;
use Magento\Framework\Mview\View\ChangelogBatchWalker;
use Magento\OpenSearch\Model\SearchClient;
use ReflectionException;

/** The object manager and the cron jobs of the fake application. */
final class Application
{
    private const JOBS = [
        'indexer_update_all_views' => ['instance' => 'Jobs', 'method' => 'update'],
        'indexer_reindex_all_invalid' => ['instance' => 'Jobs', 'method' => 'reindex'],
        'indexer_clean_all_changelogs' => ['instance' => 'Jobs', 'method' => 'clean'],
        'first' => ['instance' => 'Jobs', 'method' => 'first', 'config_path' => 'schedule-first'],
        'second' => ['instance' => 'Jobs', 'method' => 'second', 'config_path' => 'schedule-second'],
    ];
    private const EXTENSION_TYPES = ['Jobs', 'Extension\OwnWalker'];
    private const VIEWS = 'Magento\Framework\Mview\View\CollectionInterface';
    private const LOCKS = 'Magento\Framework\Lock\LockManagerInterface';
    private const OLD_WALKER = 'Magento\Framework\Mview\View\ChangeLogBatchWalker';

    private Storage $storage;
    private Cache $cache;
    private States $states;
    private Indexing $indexing;
    private Elasticsearch $search;
    /** @var array<string, class-string> */
    private array $preferences = [];

    /** @param array<string, mixed> $parameters */
    public static function create(string $root, array $parameters): Stub
    {
        Storage::trace("start store={$parameters['MAGE_RUN_CODE']} entry={$parameters['custom_entry_point']}");
        $_SERVER['REQUEST_TIME'] = (int) Storage::setting('time') ?: time();
        $shop = new self();
        $shop->storage = new Storage();
        $shop->storage->fault('start');
        $shop->cache = new Cache($shop->storage);
        $shop->search = new Elasticsearch(self::searchClient());
        $shop->states = new States($shop->storage, fn () => $shop->make(self::LOCKS));
        $shop->indexing = new Indexing($shop->storage, $shop->cache, $shop->search, $shop->states);
        $objects = new Stub(
            get: $shop->make(...),
            create: $shop->make(...),
            configure: fn ($configuration) => $shop->preferences += $configuration['preferences'] ?? [],
        );
        $objects->_sharedInstances = array_filter(
            [$shop->search, $shop->indexing->categories, $shop->indexing->categoryTree, $shop->indexing->assignments]
        );
        return new Stub(getObjectManager: $objects);
    }

    public function handler(int $level, string $message): never
    {
        throw new ErrorException($message, 0, $level);
    }

    /** @param array<string, object> $arguments */
    private function make(string $type, array $arguments = []): object
    {
        if (basename(strtr($type, '\\', '/')) === Storage::setting('broken-type')) {
            throw new ReflectionException('injected');
        }
        $this->storage->faultInCaller();
        if (isset($this->preferences[$type])) {
            return new $this->preferences[$type]();
        }
        if (!KnownTypes::has($type) && !in_array($type, self::EXTENSION_TYPES, true)) {
            throw new ReflectionException("Class \"$type\" does not exist");
        }
        return match (basename(strtr($type, '\\', '/'))) {
            'DeploymentConfig' => new Stub(get: $this->deploymentSetting(...)),
            'Data' => new Stub(merge: fn ($observers) => $this->states->observers += $observers),
            'ProcessManager' => $this->indexing->processes,
            'State' => new Stub(setAreaCode: fn ($area) => Storage::trace("area $area")),
            'AreaList' => new Stub(getArea: new Stub(load: fn ($part) => Storage::trace("load $part"))),
            'ConfigLoaderInterface' => new Stub(load: []),
            'ConfigInterface' => new Stub(
                getJobs: ['index' => self::JOBS],
                getIndexers: Indexing::indexers(),
                getView: fn ($id) => ['walker' => self::walkerOf($id)],
            ),
            'EngineResolverInterface' => new Stub(getCurrentSearchEngine: Storage::setting('engine') ?: 'opensearch'),
            'IndexBuilder' => $this->indexing->rules,
            'ReindexRuleGroupWebsite' => $this->indexing->ruleGroups,
            'Index' => $this->indexing->searchIndex,
            'Elasticsearch' => $this->search,
            'Config' => new Stub(prepareClientOptions: ['timeout' => Storage::setting('search-timeout')]),
            'ConnectionManager' => new Stub(getConnection: self::searchClient()),
            'IndexNameResolver' => new Stub(getIndexNameForAlias: fn ($store, $type) => "{$type}_$store"),
            'Full' => new Stub(rebuildStoreIndex: fn ($store, $ids) => yield from array_fill_keys($ids, 'red blue')),
            'ScopeConfigInterface' => new Stub(getValue: Storage::setting(...)),
            'ManagerInterface' => new Stub(dispatch: fn ($event, $data) => Storage::trace($data['job_name'])),
            'LoggerInterface' => new Stub(critical: null),
            'LockManagerInterface' => new Locks($this->storage),
            'ResourceConnection' => $this->storage->resource(),
            'FlagManager' => $this->storage->flags(),
            'Monolog' => $this->storage->logger(),
            'DateTime' => new Stub(gmtTimestamp: fn () => (int) Storage::setting('time') ?: time()),
            'TimezoneInterface' => new Stub(scopeTimeStamp: fn ($store) => strtotime(
                (Storage::setting("day-$store") ?: '2030-01-01') . ' UTC'
            )),
            'Manager' => new Stub(isEnabled: fn ($module) => $module === Storage::setting('module')),
            'Collection' => new Stub(setStoreId: self::categories(...), addFieldToFilter: [
                4 => new Stub(setProductsFilter: null, getMatchingProductIds: [1 => [1 => true, 2 => false]]),
            ]),
            'SelectBuilder' => new Stub(execute: fn ($stock) => new Stub(where: fn ($condition, $ids) => "
                SELECT parent_product_entity.sku, SUM(quantity) AS quantity, MAX(is_salable) AS is_salable
                FROM m2_inventory_stock_$stock JOIN m2_catalog_product_entity child USING (sku)
                JOIN m2_catalog_product_bundle_selection ON product_id = child.entity_id
                JOIN m2_catalog_product_entity parent_product_entity
                ON parent_product_entity.entity_id = parent_product_id
                WHERE " . str_replace('?', implode(',', $ids), $condition) . ' GROUP BY 1')),
            'AreProductsSalableInterface' => new Stub(execute: (new Availability($this->storage))->areSalable(...)),
            'CacheContext' => $this->cache->context(),
            'DeferredCacheContext', 'DeferredCacheCleaner' => $this->cache->cleaner(),
            'ChangeLogBatchWalker' => new Walker($this->storage),
            'ChangelogBatchWalker' => Storage::setting('walker') === 'intercepted'
                ? $this->make('Extension\OwnWalker')
                : new ChangelogBatchWalker($this->storage),
            'OwnWalker' => new class ($this->storage) extends ChangelogBatchWalker {
            },
            'IndexerInterface' => new Stub(load: $this->indexing->indexer(...)),
            'CollectionInterface' => new Stub(getItemsByColumnValue: array_map(
                $this->indexing->view(...),
                array_column(Indexing::indexers(), 'view_id')
            )),
            'DependencyInfoProviderInterface' => new Stub(
                getIndexerIdsToRunBefore: fn ($id) => Indexing::indexers()[$id]['dependencies']
                    ?? array_filter([Storage::setting("source-of-$id")]),
                getIndexerIdsToRunAfter: fn ($id) => $id === 'catalogrule_rule' ? ['catalog_product_price'] : [],
            ),
            'DimensionCollectionFactory' => new Stub(create: [['ws1']]),
            'TableMaintainer' => new Stub(getMainTableByDimensions: fn ($dimensions) => "m2_price_$dimensions[0]"),
            'Processor' => new Stub(indexers: array_keys($arguments['config']->getIndexers())),
            'Schedule' => new Schedule(),
            'Jobs' => $this->jobs($arguments['processor'] ?? null),
        };
    }

    private function deploymentSetting(string $key, mixed $default): mixed
    {
        return match ($key) {
            'indexer/use_application_lock' => Storage::setting('application-lock'),
            'lock/provider' => Storage::setting('lock-provider'),
            'lock/config/prefix' => Storage::setting('lock-prefix'),
            'db/connection/default/dbname' => $this->storage->query('SELECT DATABASE()')[0],
            'MAGE_INDEXER_THREADS_COUNT' => Storage::setting('threads'),
            default => '',
        } ?: $default;
    }

    /** The collection has only the categories below 1,000. */
    private static function categories(int $store): Stub
    {
        Storage::trace("read categories of store $store");
        $row = fn ($id) => ['entity_id' => "$id", 'name' => "listed-$id"];
        return new Stub(addIdFilter: fn ($ids) => new Stub(
            addAttributeToSelect: new Stub(getData: array_map($row, array_filter($ids, fn ($id) => $id < 1000)))
        ));
    }

    private static function walkerOf(string $view): string
    {
        return match (Storage::setting('walker')) {
            '' => self::OLD_WALKER,
            "own in $view" => 'Extension\OwnWalker',
            default => ChangelogBatchWalker::class,
        };
    }

    private static function searchClient(): SearchClient
    {
        return Storage::setting('search-client') === '' ? new SearchClient() : new class () extends SearchClient {
            public function bulkQuery(array $query)
            {
                Storage::trace("extension's client");
                return $this->getOpenSearchClient()->bulk($query);
            }
        };
    }

    private function jobs(?Stub $processor): Stub
    {
        $views = fn () => $this->make(self::VIEWS)->getItemsByColumnValue('group', 'indexer');
        return new Stub(
            update: fn () => $this->cache->around(fn () => array_map(
                fn ($view) => $this->indexing->update($view, $this->make(self::walkerOf($view->getId()))),
                $views()
            )),
            clean: fn () => array_map($this->indexing->clean(...), $views()),
            reindex: fn () => $this->cache->around(
                fn () => array_map($this->indexing->rebuildIfInvalid(...), $processor->indexers())
            ),
            reindexManually: $this->indexing->reindexManually(...),
            first: fn () => $this->storage->fault('first'),
            second: null,
        );
    }
}
