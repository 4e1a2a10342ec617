<?php

declare(strict_types=1);

namespace Magento\Elasticsearch\Model\Adapter;

use IndexerCoordinator\Fake\Extensions;

/** Stands in for the search indexer, which ignores a failed ping and the result of a write. */
class Elasticsearch
{
    public function __construct(protected object $client)
    {
    }

    public function prepareDocsPerStore(array $data, int $store): array
    {
        array_map(Extensions::label(...), array_keys($data));
        return array_map(fn (string $colors): array => ['color' => $colors, 'store_id' => $store], $data);
    }

    public function send(array $request): void
    {
        $this->client->bulkQuery($request);
    }

    public function write(int $product): void
    {
        if ($this->client->ping()) {
            $this->client->bulkQuery(['id' => $product]);
        }
    }
}
