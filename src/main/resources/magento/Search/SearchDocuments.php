<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Search;

use IndexerCoordinator\Cron\Catalog\Ids;
use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Catalog\Reservations;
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
     * Compares the stores that do not sell from the default stock.
     *
     * @param list<int> $products
     * @return list<int> those of them and of their parents whose document differs or cannot be read
     */
    public function outdated(array $products): array
    {
        $stores = (new Salability($this->shop))->storesWithOwnStock();
        $client = $stores && $products ? SearchWrites::checkedClient($this->shop) : null;
        try {
            return $client === null ? [] : $this->compare($client, $stores, $products);
        } catch (Throwable) {
            // The search view meets the same error, and reports it. A reserved product is checked at its release.
            return Ids::without($products, (new Reservations($this->shop))->involving($products));
        }
    }

    /**
     * Like outdated(), but for all stores, and returns all products if the documents cannot be compared.
     *
     * @param list<int> $products
     * @return list<int>
     */
    public function possiblyOutdated(array $products): array
    {
        $client = $products ? SearchWrites::checkedClient($this->shop) : null;
        try {
            return $client === null ? $products : $this->compare($client, $this->activeStores(), $products);
        } catch (Throwable) {
            return $products;
        }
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
            foreach ($client === null ? [] : $this->activeStores() as $store) {
                $missing += array_diff_key(...$this->expectedAndStored($client, $store, $products));
            }
        } catch (Throwable) {
            return $products;
        }
        return Ids::common($products, array_keys($missing));
    }

    /** @return list<int> */
    private function activeStores(): array
    {
        return $this->shop->database->ids('SELECT store_id FROM {store} WHERE store_id > 0 AND is_active');
    }

    /**
     * @param list<int> $stores
     * @param list<int> $products
     * @return list<int>
     */
    private function compare(SearchWrites $client, array $stores, array $products): array
    {
        $finder = new Products($this->shop->database);
        $rows = $this->shop->database->rows('SELECT store_id, website_id FROM {store}', []);
        $websites = array_column($rows, 'website_id', 'store_id');
        $outdated = [];
        foreach (array_chunk($products, self::BATCH) as $batch) {
            $family = Ids::distinct($finder->withParents($batch));
            $reserved = (new Reservations($this->shop))->websitesOf([...$family, ...$finder->children($family)]);
            foreach ($stores as $store) {
                $reservedHere = array_filter($reserved, fn (array $sites): bool => isset($sites[$websites[$store]]));
                // The document of a parent includes only its salable children.
                $leftAlone = $finder->withParents(array_keys($reservedHere));
                $outdated += array_flip($this->outdatedIn($client, $store, $family, $leftAlone));
            }
        }
        return array_keys($outdated);
    }

    /**
     * @param list<int> $products
     * @param list<int> $leftAlone these count only if their document is missing
     * @return list<int>
     */
    private function outdatedIn(SearchWrites $client, int $store, array $products, array $leftAlone): array
    {
        [$expected, $stored] = $this->expectedAndStored($client, $store, $products);
        $differs = fn (int $id): bool => self::words($stored[$id] ?? []) != self::words($expected[$id] ?? []);
        $compared = Ids::without($products, Ids::common($leftAlone, array_keys($stored)));
        return array_values(array_filter($compared, $differs));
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
