<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use RuntimeException;

/**
 * Products that the check imports for itself. A family has the simple products 0, 1 and 2, of which 0 is the cheapest,
 * and a configurable, a bundle and a grouped product that start with 1 and 2.
 */
final class Families
{
    public const PARENTS = ['configurable', 'bundle', 'grouped'];

    /** @var list<array<string, string>> three options of a configurable attribute */
    private array $options;
    private string $websites;
    private string $root;

    public function __construct(private TestShop $shop)
    {
        $this->options = $shop->sql('SELECT attribute_code, attribute_set_name, value
            FROM (SELECT * FROM {catalog_product_super_attribute} ORDER BY product_id LIMIT 1) s
            JOIN {catalog_product_entity} ON entity_id = product_id JOIN {eav_attribute_set} USING (attribute_set_id)
            JOIN {eav_attribute} USING (attribute_id) JOIN {eav_attribute_option} USING (attribute_id)
            JOIN {eav_attribute_option_value} USING (option_id) WHERE store_id = 0 ORDER BY option_id LIMIT 3');
        if (count($this->options) < 3) {
            throw new RuntimeException('The first configurable product needs an attribute with three options.');
        }
        $this->websites = current($shop->sql('SELECT GROUP_CONCAT(code) FROM {store_website} WHERE website_id')[0]);
        $this->root = $shop->sql("SELECT value FROM {catalog_category_entity_varchar}
            JOIN {eav_attribute} USING (attribute_id) JOIN {store_group} ON root_category_id = entity_id
            WHERE attribute_code = 'name' AND store_id = 0 ORDER BY group_id")[0]['value'];
    }

    /** Magento's fixtures require their configurable attributes, for which bundles and groups have no value. */
    public function makeAttributesOptional(): void
    {
        $this->shop->sql('UPDATE {eav_attribute} SET is_required = 0
            WHERE attribute_id IN (SELECT attribute_id FROM {catalog_product_super_attribute})');
        $this->shop->magento('cache:clean', 'eav');
    }

    /**
     * @param string $category that of the parents, so that a rule reaches the children only through them
     * @return list<array<string, mixed>>
     */
    public function products(string $family, string $category): array
    {
        $rows = [];
        foreach ($this->options as $child => $option) {
            $rows[] = [
                'sku' => "$family-$child",
                'product_type' => 'simple',
                'price' => 30 + 10 * $child + mt_rand(0, 9),
                'additional_attributes' => "{$option['attribute_code']}={$option['value']}",
                'categories' => "$this->root/Probe parts",
            ];
        }
        $complete = fn (array $row): array => $this->complete($row, $category);
        return array_map($complete, [...$rows, ...$this->links($family, 1, 2)]);
    }

    /** @return array<string, mixed> a product without a family */
    public function simple(string $sku, string $category): array
    {
        return $this->complete(['sku' => $sku, 'product_type' => 'simple', 'price' => 20], $category);
    }

    /**
     * A bundle of a fixed number of units. Its price is fixed too, so catalog rules apply to the bundle itself.
     *
     * @return array<string, mixed>
     */
    public function multipack(string $sku, string $child, int $units, string $category): array
    {
        return $this->complete([
            'sku' => $sku,
            'product_type' => 'bundle',
            'price' => 50,
            'bundle_price_type' => 'fixed',
            'bundle_values' => "name=part,type=select,required=1,sku=$child,price=0,default=1,default_qty=$units"
                . ',price_type=fixed,can_change_qty=0',
        ], $category);
    }

    /** @return list<array<string, mixed>> rows that change no attribute */
    public function links(string $family, int ...$children): array
    {
        $variation = fn (int $child): string => "sku=$family-$child,{$this->options[$child]['attribute_code']}"
            . "={$this->options[$child]['value']},display=" . (int) in_array($child, $children, true);
        $selection = fn (int $child): string => "name=part,type=select,required=1,sku=$family-$child,price=0"
            . ',default=0,default_qty=1,price_type=fixed';
        return array_map(
            fn (string $type, array $links): array => ['sku' => "$family-$type", 'product_type' => $type] + $links,
            self::PARENTS,
            [
                ['configurable_variations' => implode('|', array_map($variation, [0, 1, 2]))],
                ['bundle_values' => implode('|', array_map($selection, $children))],
                ['associated_skus' => implode(',', array_map(fn (int $child) => "$family-$child=1", $children))],
            ]
        );
    }

    /** @return list<array<string, mixed>> the children's stock in the second source */
    public function sourceItems(string $family, int $quantity): array
    {
        $item = ['source_code' => SecondStock::SOURCE, 'status' => (int) ($quantity > 0), 'quantity' => $quantity];
        return array_map(fn (int $child): array => ['sku' => "$family-$child"] + $item, [0, 1, 2]);
    }

    public function categoryId(string $name): int
    {
        $sql = "SELECT entity_id FROM {catalog_category_entity_varchar} WHERE value = '$name'";
        return $this->shop->sql($sql)[0]['entity_id'] ?? 0;
    }

    /** Replaces the check's catalog rule with one for this category. */
    public function discount(string $category): void
    {
        $condition = ['attribute' => 'category_ids', 'operator' => '()', 'value' => "{$this->categoryId($category)}"];
        $this->shop->replaceRule('Probe', $condition);
    }

    /**
     * @param array<string, mixed> $row
     * @return array<string, mixed>
     */
    private function complete(array $row, string $category): array
    {
        $row += [
            'attribute_set_code' => $this->options[0]['attribute_set_name'],
            'product_websites' => $this->websites,
            'categories' => "$this->root/$category",
            'name' => $row['sku'],
            'url_key' => $row['sku'],
            'product_online' => 1,
            'visibility' => 'Catalog, Search',
            'tax_class_name' => 'Taxable Goods',
            'qty' => 50,
            'is_in_stock' => 1,
        ];
        if ($row['product_type'] !== 'bundle') {
            return $row;
        }
        return $row + [
            'bundle_price_type' => 'dynamic',
            'bundle_sku_type' => 'dynamic',
            'bundle_weight_type' => 'dynamic',
            'bundle_price_view' => 'Price range',
            'bundle_shipment_type' => 'separately',
        ];
    }
}
