<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Search;

use Closure;
use IndexerCoordinator\Cron\Shop\Hooks;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Elasticsearch\Model\Adapter\Elasticsearch as SearchAdapter;
use Magento\Framework\Indexer\SaveHandler\StackedActionsIndexerInterface;
use Magento\Framework\Search\EngineResolverInterface;
use ReflectionMethod;
use RuntimeException;

/**
 * Turns a write that the search engine rejects into an error. Magento ignores the result of each document, and would
 * count it as indexed. This class wraps the client of Magento's indexer, so an extension's own client stays in use.
 */
final class SearchWrites
{
    private const ENGINES = '/^(opensearch|elasticsearch\d*)$/';

    /** The private or public methods through which Magento's clients reach their library. */
    private const LIBRARY_GETTERS = ['getOpenSearchClient', 'getElasticsearchClient'];

    /** Errors with status 400 that concern the whole index, and end when an administrator acts. */
    private const INDEX_FAULTS = '/^index_closed_exception|^\w+: (Limit of |Validation Failed.* shards open)/';

    private ?UnchangedListings $comparison = null;

    private function __construct(private object $client, private RejectedProducts $rejected)
    {
    }

    /** Returns whether every rejected write is noticed from now on. May be called repeatedly. */
    public static function check(Shop $shop): bool
    {
        return self::checkedClient($shop) !== null;
    }

    /** Does the same, and returns null if the check is inactive. */
    public static function checkedClient(Shop $shop): ?self
    {
        return Hooks::attempt('check of search writes', fn (): ?self => self::install($shop));
    }

    public static function isStandardEngine(Shop $shop): bool
    {
        $engine = (string) $shop->objects->get(EngineResolverInterface::class)->getCurrentSearchEngine();
        return preg_match(self::ENGINES, $engine) === 1;
    }

    private static function install(Shop $shop): ?self
    {
        $adapter = self::isStandardEngine($shop) ? $shop->objects->get(SearchAdapter::class) : null;
        if (!$adapter instanceof SearchAdapter) {
            return null;
        }
        $client = Closure::bind(fn () => $this->client, $adapter, SearchAdapter::class)();
        $checked = $client instanceof self ? $client : new self($client, new RejectedProducts($shop));
        // This may throw, and must leave Magento's client in place if it does.
        $library = $checked->library();
        Closure::bind(fn () => $this->client = $checked, $adapter, SearchAdapter::class)();
        return $library === null ? null : $checked;
    }

    /**
     * Unlike a search, this sees a write at once.
     *
     * @param list<int> $ids
     * @return array<int, array<string, mixed>> the documents that exist
     */
    public function read(string $index, array $ids): array
    {
        $body = ['ids' => array_map('strval', $ids)];
        $documents = $this->library()()->mget(['index' => $index, 'body' => $body])['docs'];
        if (array_column($documents, 'error')) {
            throw new RuntimeException("The search engine cannot read $index.");
        }
        return array_column($documents, '_source', '_id');
    }

    /** Compares the documents of all writes until endComparison(). Returns null if this Magento cannot keep listings. */
    public function beginComparison(): ?UnchangedListings
    {
        if (self::replacesInOneRequest()) {
            $this->comparison = new UnchangedListings($this);
        }
        return $this->comparison;
    }

    public function endComparison(): void
    {
        $this->comparison = null;
    }

    /**
     * Before 2.4.7, Magento deletes documents in one request and writes them in the next. A listing that is cached in
     * between lacks these products, and needs its purge.
     */
    public static function replacesInOneRequest(): bool
    {
        return interface_exists(StackedActionsIndexerInterface::class);
    }

    /** Magento skips a batch without an error if this returns false. */
    public function ping(): bool
    {
        return $this->client->ping() ?: throw new RuntimeException('The search engine does not answer.');
    }

    /** @param array<string, mixed> $query */
    public function bulkQuery(array $query): mixed
    {
        if ($this->comparison === null) {
            return $this->write($query);
        }
        return $this->comparison->compareAround($query, fn (): mixed => $this->write($query));
    }

    /** @param array<string, mixed> $query */
    private function write(array $query): mixed
    {
        $library = $this->library();
        $result = $library === null ? $this->client->bulkQuery($query) : $library()->bulk($query);
        $reasons = [];
        foreach (($result['errors'] ?? false) ? $result['items'] : [] as $actions) {
            $item = current($actions);
            if (isset($item['error'])) {
                $reasons[(int) $item['_id']] = self::judge($item);
            }
        }
        if ($reasons) {
            $this->rejected->add($reasons);
        }
        return $result;
    }

    /** @param list<mixed> $arguments */
    public function __call(string $method, array $arguments): mixed
    {
        return $this->client->$method(...$arguments);
    }

    /**
     * Before Magento 2.4.8, bulkQuery() discards the result, so the library is called directly.
     *
     * @return Closure|null null if an extension has replaced or intercepted that method
     */
    private function library(): ?Closure
    {
        $owner = (new ReflectionMethod($this->client, 'bulkQuery'))->getDeclaringClass();
        $standard = preg_match('/^Magento\\\\.*\\\\(SearchClient|Elasticsearch)$/', $owner->name);
        $getter = $standard ? current(array_filter(self::LIBRARY_GETTERS, $owner->hasMethod(...))) : false;
        return $getter ? Closure::bind(fn () => $this->$getter(), $this->client, $owner->name) : null;
    }

    /**
     * @param array<string, mixed> $item the result for a rejected document
     * @return string the reason, if the fault lies in that document
     */
    private static function judge(array $item): string
    {
        $causes = [];
        for ($error = $item['error']; $error !== null; $error = $error['caused_by'] ?? null) {
            $causes[] = ($error['type'] ?? '') . ': ' . ($error['reason'] ?? '');
        }
        // A document that does not fit the mapping would be rejected again, and must not block the others.
        if ($item['status'] !== 400 || preg_grep(self::INDEX_FAULTS, $causes)) {
            $reason = implode('; ', $causes);
            throw new RuntimeException("The search engine rejected a write with status {$item['status']} ($reason).");
        }
        echo "catalogsearch_fulltext: product {$item['_id']} is missing from {$item['_index']} ($causes[0])\n";
        return $causes[0];
    }
}
