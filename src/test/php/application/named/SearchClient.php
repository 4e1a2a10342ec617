<?php

declare(strict_types=1);

namespace Magento\OpenSearch\Model;

use IndexerCoordinator\Fake\BadRequest400Exception;
use IndexerCoordinator\Fake\Documents;
use IndexerCoordinator\Fake\ServerErrorResponseException;
use IndexerCoordinator\Fake\Storage;
use IndexerCoordinator\Fake\Stub;
use RuntimeException;

/** Stands in for a search client that discards the result of a write. The setting "search" rejects product 1. */
class SearchClient
{
    public function ping(): bool
    {
        return Storage::setting('search') !== 'down';
    }

    /**
     * The setting "search-status" is the HTTP status of a failing query, and "search-body" its response instead.
     * "search-seconds" is the time that an answer would take, and "search-forbids" a parameter that a proxy refuses.
     */
    public function query(array $query): array
    {
        Storage::trace('search query');
        if (!$this->ping()) {
            throw new RuntimeException('No alive nodes found in your cluster');
        }
        if ((int) Storage::setting('search-seconds') > $query['client']['timeout']) {
            throw new RuntimeException('cURL error 28: Operation timed out');
        }
        if (isset($query[Storage::setting('search-forbids')])) {
            throw new RuntimeException('Forbidden', 403);
        }
        if (Storage::setting('search-body') !== '') {
            throw new BadRequest400Exception(Storage::setting('search-body'));
        }
        if (Storage::setting('search-status') === 'omitted') {
            throw new ServerErrorResponseException('all shards failed');
        }
        if (Storage::setting('search-status') !== '') {
            throw new RuntimeException('injected', (int) Storage::setting('search-status'));
        }
        return ['hits' => []];
    }

    public function bulkQuery(array $query)
    {
        $this->getOpenSearchClient()->bulk($query);
    }

    protected function getOpenSearchClient(): Stub
    {
        if (Documents::areActive()) {
            return new Stub(mget: Documents::mget(...), bulk: Documents::bulk(...));
        }
        return new Stub(mget: self::documents(...), bulk: function (array $query): array {
            $item = ['_id' => $query['id'], '_index' => 'products_v1', 'status' => 200];
            if ($query['id'] === 1 && Storage::setting('search') !== '') {
                [$status, $type, $cause] = explode(' ', Storage::setting('search'), 3) + [2 => 'none'];
                $error = ['type' => $type, 'reason' => 'injected', 'caused_by' => ['type' => 'x', 'reason' => $cause]];
                $item = ['status' => (int) $status, 'error' => $error] + $item;
            } else {
                Storage::trace("document {$query['id']}");
            }
            return ['errors' => isset($item['error']), 'items' => [['index' => $item]]];
        });
    }

    /** The setting "document-ID" replaces the colors of a stored document. */
    private static function documents(array $query): array
    {
        $store = substr($query['index'], -1);
        $read = fn (string $id): array => ['_id' => $id] + match (Storage::setting("document-$id")) {
            'missing' => ['found' => false],
            'unreadable' => ['error' => ['type' => 'no_shard_available_action_exception']],
            '' => ['_source' => ['store_id' => $store, 'color' => 'blue red']],
            default => ['_source' => ['store_id' => $store, 'color' => Storage::setting("document-$id")]],
        };
        return ['docs' => array_map($read, $query['body']['ids'])];
    }
}
