<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

use RuntimeException;

/**
 * Search documents in two stores, active with the setting "documents". The setting "catalog-STORE-ID" is the JSON of
 * the document that indexing would write, and "stored-STORE-ID" that of the document in the engine.
 */
final class Documents
{
    public static function areActive(): bool
    {
        return Storage::setting('documents') !== '';
    }

    /** Like Magento, replaces the documents of a product and its parents, and registers the written ones' categories. */
    public static function update(int $product, Storage $storage, Cache $cache, callable $send): void
    {
        $parents = $storage->query("SELECT parent_id FROM m2_catalog_product_relation WHERE child_id = $product");
        foreach ([1, 2] as $store) {
            [$deletions, $writes] = [[], []];
            foreach ([$product, ...$parents] as $id) {
                $deletions[] = ['delete' => ['_id' => $id]];
                $document = json_decode(Storage::setting("catalog-$store-$id"), true);
                if ($document !== null) {
                    array_push($writes, ['index' => ['_id' => $id]], $document);
                    $cache->register(array_map(fn ($category) => "cat_c_$category", (array) $document['category_ids']));
                }
            }
            if (Storage::setting('documents') === 'in two requests') {
                $send(['index' => "$store", 'body' => $deletions]);
                $deletions = [];
            }
            $send(['index' => "$store", 'body' => [...$deletions, ...$writes]]);
        }
    }

    public static function bulk(array $request): array
    {
        foreach ($request['body'] as $line => $action) {
            if (isset($action['delete'])) {
                file_put_contents("var/stored-{$request['index']}-{$action['delete']['_id']}", '');
            } elseif (isset($action['index'])) {
                $document = json_encode($request['body'][$line + 1]);
                file_put_contents("var/stored-{$request['index']}-{$action['index']['_id']}", $document);
            }
        }
        return ['errors' => false];
    }

    public static function mget(array $request): array
    {
        Storage::trace('read documents');
        if (Storage::setting("unreadable-store-{$request['index']}") !== '') {
            throw new RuntimeException('injected');
        }
        $documents = [];
        foreach ($request['body']['ids'] as $id) {
            $source = json_decode(Storage::setting("stored-{$request['index']}-$id"), true);
            $documents[] = array_filter(['_id' => $id, '_source' => $source]);
        }
        return ['docs' => $documents];
    }
}
