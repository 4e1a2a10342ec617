<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\TestShop;
use RuntimeException;

/** The changes of a load, as calls to CatalogCalls. They depend only on the state of mt_rand(). */
final class LoadFeed
{
    /** For each load, the requests of one minute: their number, and the products in each. */
    private const MINUTES = [
        'mixed' => ['stock' => [5, 1], 'save' => [6, 1], 'price' => [2, 1]],
        'prices' => ['price' => [12, 10]],
    ];

    /** @var list<array{second: float, calls: list<list<mixed>>, kind: string, products: list<int>}> earliest first */
    public readonly array $requests;
    /** @var list<list<mixed>> gives the same products their first values again */
    public readonly array $restoringCalls;
    /** @var list<int> the products of all requests */
    public array $changed = [];

    /** @param list<int> $listed each of the simple products among them is changed at most once */
    public function __construct(TestShop $shop, string $load, int $minutes, array $listed)
    {
        $rows = $shop->sql("SELECT entity_id, sku FROM {catalog_product_entity} WHERE type_id = 'simple'");
        $skus = array_column($rows, 'sku', 'entity_id');
        $products = array_values(array_intersect($listed, array_keys($skus)));
        shuffle($products);
        $requests = $restoringCalls = [];
        foreach (range(0, $minutes - 1) as $minute) {
            foreach (self::MINUTES[$load] as $kind => [$count, $size]) {
                if (count($products) < $count * $size) {
                    throw new RuntimeException("The shop has too few products for $minutes minutes of this load.");
                }
                foreach (array_chunk(array_splice($products, 0, $count * $size), $size) as $ids) {
                    $calls = [];
                    foreach ($ids as $id) {
                        $this->changed[] = $id;
                        $calls[] = self::call($kind, $skus[$id], mt_rand(1, 99));
                        $restoringCalls[] = self::call($kind, $skus[$id], 100);
                    }
                    $second = 60 * $minute + mt_rand(0, 59999) / 1000;
                    $requests[] = ['second' => $second, 'calls' => $calls, 'kind' => $kind, 'products' => $ids];
                }
            }
        }
        usort($requests, fn (array $first, array $second): int => $first['second'] <=> $second['second']);
        $this->requests = $requests;
        $this->restoringCalls = $restoringCalls;
    }

    /** @return list<mixed> */
    private static function call(string $kind, string $sku, int $value): array
    {
        return match ($kind) {
            'stock' => ['setStock', [$sku], 'default', $value],
            'save' => ['save', [$sku], ['cost' => $value]],
            'price' => ['setPrice', $sku, $value],
        };
    }
}
