<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Search;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Catalog\Salability;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\CatalogSearch\Model\Indexer\Fulltext\Action\Full as SearchData;
use Magento\Elasticsearch\Model\Adapter\Elasticsearch as SearchAdapter;
use Magento\Elasticsearch\Model\Adapter\Index\IndexNameResolver;
use Throwable;

/**
 * Compares stored search documents with those that Magento would write now. The process that saves stock in a
 * non-default source writes the documents itself, and ignores a rejection. Queuing every such product for search
 * instead would purge its categories after each shipment.
 */
final class SearchDocuments
{
    private const BATCH = 500;

    public function __construct(private Shop $shop)
    {
    }

    /**
     * @param list<int> $products
     * @return list<int> those of them and of their parents whose document differs or cannot be read
     */
    public function outdated(array $products): array
    {
        $stores = (new Salability($this->shop))->storesWithOwnStock();
        $client = $stores && $products ? SearchWrites::checkedClient($this->shop) : null;
        $outdated = [];
        try {
            for ($start = 0; $client !== null && $start < count($products); $start += self::BATCH) {
                $batch = array_slice($products, $start, self::BATCH);
                $family = Ids::distinct((new Products($this->shop->database))->withParents($batch));
                foreach ($stores as $store) {
                    $outdated += array_flip($this->outdatedIn($client, $store, $family));
                }
            }
        } catch (Throwable) {
            return $products; // The search view meets the same error, and reports it.
        }
        return array_keys($outdated);
    }

    /**
     * @param list<int> $products
     * @return list<int> those that lack a document in some store; all of them if the search engine does not answer
     */
    public function missing(array $products): array
    {
        $client = SearchWrites::checkedClient($this->shop);
        $missing = [];
        try {
            $stores = $this->shop->database->ids('SELECT store_id FROM {store} WHERE store_id > 0 AND is_active');
            foreach ($client === null ? [] : $stores as $store) {
                $missing += array_diff_key(...$this->expectedAndStored($client, $store, $products));
            }
        } catch (Throwable) {
            return $products;
        }
        return Ids::common($products, array_keys($missing));
    }

    /**
     * @param list<int> $products
     * @return list<int>
     */
    private function outdatedIn(SearchWrites $client, int $store, array $products): array
    {
        [$expected, $stored] = $this->expectedAndStored($client, $store, $products);
        $differs = fn (int $id): bool => self::words($stored[$id] ?? []) != self::words($expected[$id] ?? []);
        return array_values(array_filter($products, $differs));
    }

    /**
     * @param list<int> $products
     * @return array{array<int, array<string, mixed>>, array<int, array<string, mixed>>} documents by product
     */
    private function expectedAndStored(SearchWrites $client, int $store, array $products): array
    {
        $objects = $this->shop->objects;
        $index = $objects->get(IndexNameResolver::class)->getIndexNameForAlias($store, 'product');
        $stored = $client->read($index, $products);
        $data = iterator_to_array($objects->get(SearchData::class)->rebuildStoreIndex($store, $products));
        return [$objects->get(SearchAdapter::class)->prepareDocsPerStore($data, $store), $stored];
    }

    /**
     * @param array<string, mixed> $document
     * @return array<string, list<string>> by field, and sorted, because children come in no particular order
     */
    private static function words(array $document): array
    {
        return array_map(static function (mixed $value): array {
            [$values, $words] = [[$value], []];
            array_walk_recursive($values, static function (mixed $each) use (&$words): void {
                array_push($words, ...explode(' ', strtr((string) $each, "\n", ' ')));
            });
            sort($words, SORT_STRING);
            return $words;
        }, $document);
    }
}
