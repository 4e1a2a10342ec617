<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

/**
 * A storefront behind a page cache, active with the setting "pages". Its listings come from the search documents. As
 * in Magento, a failed search yields an empty listing, which is cached like any other.
 */
final class Pages
{
    private const CACHE = 'page-cache';

    public function __construct(private Storage $storage)
    {
    }

    public static function areActive(): bool
    {
        return Storage::setting('pages') !== '';
    }

    public function indexPrice(int $product): void
    {
        $this->storage->query("UPDATE m2_shown JOIN m2_catalog_product_entity ON entity_id = product_id
            SET indexed_price = price WHERE product_id = $product");
    }

    /** Returns the tags to purge. A sold-out product gets no document, and therefore yields none. */
    public function writeDocument(int $product): array
    {
        $this->storage->query("UPDATE m2_shown JOIN m2_cataloginventory_stock_status USING (product_id)
            SET document_price = IF(stock_status, indexed_price, NULL) WHERE product_id = $product");
        return $this->storage->query("SELECT 'cat_c_3' FROM m2_shown WHERE product_id = $product AND document_price");
    }

    /** Evicts the pages that have one of the tags, and then requests all pages, as a busy shop's visitors do. */
    public function visit(array $purged = []): array
    {
        $cached = json_decode(Storage::setting(self::CACHE) ?: '{}', true);
        $kept = array_filter($cached, fn ($page) => !array_intersect($page['tags'], $purged));
        $pages = $kept + $this->render();
        file_put_contents('var/' . self::CACHE, json_encode($pages));
        return $pages;
    }

    public function render(): array
    {
        $documents = 'SELECT product_id FROM m2_shown WHERE document_price';
        return [
            'category' => $this->listing(['cat_c_3', 'cat_c_p_3'], "$documents ORDER BY document_price LIMIT 3"),
            'search' => $this->listing(['cat_c_p_2'], "$documents AND product_id <= 3 ORDER BY document_price"),
            'product' => $this->page(['cat_p_2'], [2]),
        ];
    }

    private function listing(array $tags, string $search): array
    {
        return $this->page($tags, Storage::setting('search') === 'down' ? [] : $this->storage->query($search));
    }

    private function page(array $tags, array $products): array
    {
        $shown = [];
        foreach ($products as $id) {
            $prices = $this->storage->query("SELECT indexed_price FROM m2_shown
                JOIN m2_cataloginventory_stock_status USING (product_id) WHERE stock_status AND product_id = $id");
            if ($prices) {
                $shown[] = "$id:$prices[0]";
                array_push($tags, 'cat_p', "cat_p_$id");
            }
        }
        return ['tags' => $tags, 'text' => implode(' ', $shown)];
    }
}
