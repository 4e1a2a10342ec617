<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Search;

use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Hooks;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\AdvancedSearch\Model\Client\ClientOptionsInterface;
use Magento\Elasticsearch\Model\Adapter\Index\IndexNameResolver;
use Magento\Elasticsearch\Model\Config;
use Magento\Elasticsearch\SearchAdapter\ConnectionManager;
use Throwable;

/** Finds out whether the storefront's searches would be answered now. */
final class SearchProbe
{
    private const TIMEOUT_SECONDS = 3;
    /** The names of their indexes must fit into a URL. */
    private const MAX_STORES = 50;

    private const CONNECTION_ERROR = '/No alive nodes|NoNodes?AvailableException|cURL error (6|7|28|35|52|55|56)\b'
        . '|CouldNot(ConnectTo|Resolve)Host|OperationTimeoutException|UnreachableException|Could not ping search'
        . '|Connection (refused|reset|timed out)|(Could not|Couldn\'t|Failed to) (connect|resolve)'
        . '|search engine does not answer/i';
    /** OpenSearch's library drops the status of a 5xx, and fails to parse the error pages of some proxies. */
    private const SERVER_ERROR = '/(ServerErrorResponse|Json\w*)Exception$/';
    private const OTHER_SERVER = '/SQLSTATE|RedisException/i';

    public function __construct(private Shop $shop)
    {
    }

    /** Returns null if the engine cannot be queried. */
    public function isAvailable(): ?bool
    {
        if (!isset($this->shop->indexers()[Views::SEARCH])) {
            return null;
        }
        return Hooks::attempt('search query', $this->query(...));
    }

    public static function isConnectionError(Throwable $error): bool
    {
        $text = Shop::fullText($error);
        return preg_match(self::CONNECTION_ERROR, $text) && !preg_match(self::OTHER_SERVER, $text);
    }

    private function query(): ?bool
    {
        if (!SearchWrites::isStandardEngine($this->shop)) {
            return null;
        }
        $client = $this->newClient();
        // Unlike a ping, a search fails while a restarted engine is still opening its shards.
        $query = [
            'index' => implode(',', $this->indexes()),
            'ignore_unavailable' => true,
            'allow_partial_search_results' => false,
            'body' => ['size' => 0, 'terminate_after' => 1],
            'client' => ['timeout' => self::TIMEOUT_SECONDS],
        ];
        try {
            $client->query($query);
            return true;
        } catch (Throwable $error) {
            $status = method_exists($error, 'getStatusCode') ? $error->getStatusCode() : (int) $error->getCode();
            if ($status >= 400 && $status <= 599) {
                return $status < 500;
            }
            if (preg_match(self::SERVER_ERROR, $error::class) || self::isConnectionError($error)) {
                return false;
            }
            throw $error;
        }
    }

    /** @return list<string> */
    private function indexes(): array
    {
        $names = $this->shop->objects->get(IndexNameResolver::class);
        $sql = 'SELECT store_id FROM {store} WHERE store_id > 0 AND is_active LIMIT ' . self::MAX_STORES;
        $indexOf = fn (int $store): string => $names->getIndexNameForAlias($store, 'product');
        return array_map($indexOf, $this->shop->database->ids($sql));
    }

    /** The shared client remembers an earlier failure, and Elasticsearch 8 takes a timeout only at construction. */
    private function newClient(): object
    {
        $values = $this->shop->objects->get(Config::class)->prepareClientOptions()
            + ['retries' => 0, 'httpClientOptions' => ['timeout' => self::TIMEOUT_SECONDS]];
        $options = new class ($values) implements ClientOptionsInterface {
            /** @param array<string, mixed> $values */
            public function __construct(private array $values)
            {
            }

            /** @return array<string, mixed> */
            public function prepareClientOptions(mixed $options = []): array
            {
                return $this->values;
            }
        };
        return $this->shop->objects->create(ConnectionManager::class, ['clientConfig' => $options])->getConnection();
    }
}
