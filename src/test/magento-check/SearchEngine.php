<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use RuntimeException;

/** The shop's OpenSearch server, reached without authentication. */
final class SearchEngine
{
    private const PAGE = 5000;

    public readonly string $host;
    public readonly string $port;
    private string $indexes;

    public function __construct(TestShop $shop)
    {
        $setting = fn (string $name): string => $shop->sql(
            "SELECT value FROM {core_config_data} WHERE path = 'catalog/search/opensearch_$name'"
        )[0]['value'] ?? throw new RuntimeException("catalog/search/opensearch_$name is not set in the database.");
        $this->host = preg_replace('#^http://#', '', $setting('server_hostname'));
        $this->port = $setting('server_port');
        $this->indexes = $setting('index_prefix') . '_product_*';
    }

    /** Sets or lifts the block that OpenSearch sets when its disk is nearly full. */
    public function block(bool $blocked): void
    {
        $this->request('PUT', "$this->indexes/_settings", ['index.blocks.read_only_allow_delete' => $blocked ?: null]);
    }

    /** Starts or ends the 429 responses of a full heap. This affects all indexes on the server. */
    public function overload(bool $overloaded): void
    {
        $limit = $overloaded ? '1mb' : null;
        $this->request('PUT', '_cluster/settings', ['transient' => ['indices.breaker.total.limit' => $limit]]);
    }

    public function statusOfSearch(): int
    {
        return (int) explode(' ', get_headers("http://$this->host:$this->port/$this->indexes/_search")[0])[1];
    }

    /** The number of documents that have been written so far. */
    public function writes(): int
    {
        return $this->request('GET', "$this->indexes/_stats/indexing")['_all']['primaries']['indexing']['index_total'];
    }

    public function cpuSeconds(): float
    {
        $processes = array_column($this->request('GET', '_nodes/stats/process')['nodes'], 'process');
        return array_sum(array_column(array_column($processes, 'cpu'), 'total_in_millis')) / 1000;
    }

    /** @param list<int> $products */
    public function countDocuments(array $products): int
    {
        $query = ['query' => ['ids' => ['values' => $products]]];
        return $this->request('POST', "$this->indexes/_count", $query)['count'];
    }

    /**
     * @param list<int> $products
     * @return array<int, array<string, mixed>> their price fields in the first store, without waiting for a refresh
     */
    public function prices(array $products): array
    {
        $index = str_replace('*', '1', $this->indexes);
        $ids = array_map('strval', $products);
        $found = $this->request('POST', "$index/_mget?_source_includes=price_*", ['ids' => $ids]);
        $documents = array_filter($found['docs'], fn (array $document): bool => isset($document['_source']));
        return array_column($documents, '_source', '_id');
    }

    /** @return list<int> the products that have a document in this store */
    public function products(int $store): array
    {
        $documents = iterator_to_array($this->documents(str_replace('*', "$store", $this->indexes)), false);
        return array_map('intval', array_column($documents, '_id'));
    }

    /** @return list<string> a line for each field of each document, in the form of TestShop::indexRows() */
    public function rows(): array
    {
        $rows = [];
        foreach ($this->request('GET', "_cat/aliases/$this->indexes?format=json") as ['alias' => $alias]) {
            foreach ($this->documents($alias) as ['_id' => $id, '_source' => $document]) {
                foreach ($document as $field => $value) {
                    // The values of a product's children come in no particular order.
                    $values = is_string($value) ? preg_split('/\s+/', $value) : (array) $value;
                    sort($values);
                    $rows[] = "$alias " . json_encode(['entity_id' => (int) $id, $field => $values]);
                }
            }
        }
        return $rows;
    }

    /** @return iterable<array<string, mixed>> */
    private function documents(string $index): iterable
    {
        $this->request('POST', "$index/_refresh");
        $page = $this->request('POST', "$index/_search?scroll=1m", ['size' => self::PAGE, 'sort' => '_doc']);
        while ($page['hits']['hits']) {
            yield from $page['hits']['hits'];
            $page = $this->request('POST', '_search/scroll', ['scroll' => '1m', 'scroll_id' => $page['_scroll_id']]);
        }
    }

    /**
     * @param array<string, mixed> $body
     * @return array<mixed>
     */
    private function request(string $method, string $path, array $body = []): array
    {
        $request = ['method' => $method, 'header' => 'Content-Type: application/json'];
        $context = stream_context_create(['http' => $request + ($body ? ['content' => json_encode($body)] : [])]);
        $response = file_get_contents("http://$this->host:$this->port/$path", false, $context);
        return json_decode($response, true, flags: JSON_THROW_ON_ERROR);
    }
}
