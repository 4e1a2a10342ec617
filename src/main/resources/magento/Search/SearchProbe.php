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
    private const MAX_TIMEOUT_SECONDS = 15;
    /** The names of their indexes must fit into a URL. */
    private const MAX_STORES = 50;

    private const CONNECTION_ERROR = '/No alive nodes|NoNodes?AvailableException|cURL error (6|7|28|35|52|55|56)\b'
        . '|CouldNot(ConnectTo|Resolve)Host|OperationTimeoutException|UnreachableException|Could not ping search'
        . '|Connection (refused|reset|timed out)|(Could not|Couldn\'t|Failed to) (connect|resolve)'
        . '|search engine does not answer/i';
    /** OpenSearch's library drops the status of a 5xx or 408, and fails to parse the error pages of some proxies. */
    private const SERVER_ERROR = '/(ServerErrorResponse|NoShardAvailable|RequestTimeout408|Json\w*)Exception$/';
    /** It also drops a 429, which then appears only in the response of the engine or its proxy. */
    private const OVERLOAD = '/"status"\s*:\s*429\b|Too Many Requests|^Unknown 429 /i';
    /** These client errors do not depend on the query. The storefront uses the same credentials. */
    private const REFUSALS = [401, 403, 407, 408, 429];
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
        $options = $this->shop->objects->get(Config::class)->prepareClientOptions();
        $timeout = (int) ($options['timeout'] ?? 0);
        if ($timeout <= 0 || $timeout > self::MAX_TIMEOUT_SECONDS) {
            $timeout = self::MAX_TIMEOUT_SECONDS;
        }
        $client = $this->newClient($options + ['retries' => 0, 'httpClientOptions' => ['timeout' => $timeout]]);
        $indexes = $this->indexes();
        // Unlike a ping, a search fails while a restarted engine is still opening its shards.
        $query = ['body' => ['size' => 0, 'terminate_after' => 1], 'client' => ['timeout' => $timeout]];
        $status = self::send($client, $query + [
            'index' => implode(',', $indexes),
            'ignore_unavailable' => true,
            'allow_partial_search_results' => false,
        ]);
        if ($status === 403 && $indexes) {
            // An access rule may allow only the storefront's URLs, which name one index and have no parameters.
            $status = self::send($client, $query + ['index' => $indexes[0]]);
        }
        return $status < 500 && !in_array($status, self::REFUSALS, true);
    }

    /**
     * @param array<string, mixed> $query
     * @return int the HTTP status, or 503 if there is no usable response
     */
    private static function send(object $client, array $query): int
    {
        try {
            $client->query($query);
            return 200;
        } catch (Throwable $error) {
            if (preg_match(self::OVERLOAD, $error->getMessage())) {
                return 429;
            }
            $status = method_exists($error, 'getStatusCode') ? $error->getStatusCode() : (int) $error->getCode();
            if ($status >= 400 && $status <= 599) {
                return $status;
            }
            if (preg_match(self::SERVER_ERROR, $error::class) || self::isConnectionError($error)) {
                return 503;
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

    /**
     * The shared client remembers an earlier failure, and Elasticsearch 8 takes a timeout only at construction.
     *
     * @param array<string, mixed> $values
     */
    private function newClient(array $values): object
    {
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
