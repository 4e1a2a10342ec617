<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

/** Compares the index tables and search documents with those of a clean rebuild. */
final class RebuildComparison
{
    public function __construct(private TestShop $shop, private SearchEngine $search)
    {
    }

    /** Returns the number of products whose rows or documents differ from those of a clean rebuild. */
    public function countWrong(string $part, string $name): int
    {
        $incremental = $this->rows();
        $this->shop->rebuild();
        $rebuilt = $this->rows();
        $differences = [
            ...preg_filter('/^/', 'stale: ', array_diff($incremental, $rebuilt)),
            ...preg_filter('/^/', 'missing: ', array_diff($rebuilt, $incremental)),
        ];
        $wrong = count(array_unique(preg_replace('/^\w+: |\t.*/', '', $differences)));
        $file = TestShop::WORK . "/differences-$part";
        file_put_contents($file, implode("\n", $differences));
        echo "$part: $name: $wrong products differ from a clean rebuild", $wrong ? "; see $file\n" : "\n";
        return $wrong;
    }

    /** @return list<string> each with its product's SKU, and without the unused rows that the manual lists */
    private function rows(): array
    {
        $products = $this->shop->sql('SELECT * FROM {catalog_product_entity}');
        $skus = array_column($products, 'sku', 'entity_id');
        $types = array_column($products, 'type_id', 'sku');
        $existing = array_flip($skus);
        $days = $this->shop->sql('SELECT * FROM {catalog_product_index_website}');
        $today = array_column($days, 'website_date', 'website_id');
        $rows = [];
        foreach ([...$this->shop->indexRows(), ...$this->search->rows()] as $line) {
            $row = json_decode(strstr($line, ' '), true);
            $id = $row['entity_id'] ?? $row['product_id'] ?? null;
            $sku = $id === null ? $row['sku'] : $skus[$id] ?? "#$id";
            $isLeftOver = !isset($existing[$sku]) && preg_match('/^\w*(_stock_|_index_price)/', $line);
            $isOtherDay = isset($row['rule_date']) && $row['rule_date'] !== $today[$row['website_id']];
            $isLikeNoRow = isset($row['is_salable']) && !$row['is_salable'] && !(float) $row['quantity'];
            $isBundleWithoutStock = $isLikeNoRow && ($types[$sku] ?? null) === 'bundle';
            if (!$isLeftOver && !$isOtherDay && !$isBundleWithoutStock) {
                $rows[] = "$sku\t$line";
            }
        }
        return $rows;
    }
}
