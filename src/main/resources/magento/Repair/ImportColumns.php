<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Shop\Database;

/**
 * Tells what a row of a product import writes without firing a trigger. An unknown column may write anything.
 * The names are those of the file, and those that Magento adds while it checks the file.
 */
final class ImportColumns
{
    /** Besides the attributes, these are written only to tables that have triggers, or that no index reads. */
    private const LOGGED = [
        'sku', 'store_view_code', '_store', 'attribute_set_code', '_attribute_set', 'product_type', 'categories',
        'product_websites', '_product_websites', 'product_online', 'tax_class_name', 'additional_attributes',
        'special_price_from_date', 'special_price_to_date', 'new_from_date', 'new_to_date', 'meta_keywords',
        'display_product_options_in', 'map_price', 'msrp_price', 'map_enabled', 'msrp_enabled', 'created_at',
        'updated_at', 'save_rewrites_history', 'base_image', 'base_image_label', 'thumbnail_image',
        'thumbnail_image_label', 'swatch_image_label', 'additional_images', 'additional_image_labels',
        'hide_from_product_page', '_media_image', '_media_image_label', '_media_is_disabled',
    ];
    /** The stock views pass on what these change, and UnloggedChanges checks the result. */
    private const STOCK = '/^(use_config_)?(qty|is_in_stock|manage_stock|(allow_)?backorders|out_of_stock_qty|min_qty'
        . '|(min|max)_(sale|cart)_qty|notify_stock_qty|notify_on_stock_below|(enable_)?qty_increments|enable_qty_inc'
        . '|is_qty_decimal|is_decimal_divided|website_id)$/';
    private const STOCK_SETTINGS = ['manage_stock', 'backorders', 'min_qty'];
    /** These write links, but nothing if they are empty. An empty custom_options deletes the options. */
    private const LINKS = '/^(_?(related|crosssell|upsell)_(skus?|position)|associated_skus|configurable_variation\w+'
        . '|bundle_\w+|downloadable_(links|samples))$/';

    /** @var array<string, bool> */
    private array $isLogged;
    /** @var array<string, mixed>|null by code, whether it is a filterable multiselect attribute */
    private ?array $attributes = null;

    public function __construct(private Database $database)
    {
        $this->isLogged = array_fill_keys(self::LOGGED, true) + ['custom_options' => false];
    }

    /** @param array<string, mixed> $row */
    public function writesUnlogged(array $row): bool
    {
        foreach ($row as $column => $value) {
            if (!$this->isLogged("$column") && ($value !== null || !preg_match(self::LINKS, "$column"))) {
                return true;
            }
        }
        return false;
    }

    /** @param array<string, mixed> $row */
    public function writesFilters(array $row): bool
    {
        $isFilter = fn (int|string $column): bool => $this->isLogged("$column") && !empty($this->attributes[$column]);
        return (bool) array_filter(array_keys($row), $isFilter);
    }

    /** @param array<string, mixed> $row */
    public function writesStockSettings(array $row): bool
    {
        $columns = preg_replace('/^use_config_/', '', array_keys($row));
        $isParent = in_array($row['product_type'] ?? '', ['configurable', 'bundle', 'grouped'], true);
        return (bool) array_intersect($columns, [...self::STOCK_SETTINGS, ...($isParent ? ['is_in_stock'] : [])]);
    }

    private function isLogged(string $column): bool
    {
        return $this->isLogged[$column] ??= preg_match(self::STOCK, $column) || $this->isAttribute($column);
    }

    private function isAttribute(string $column): bool
    {
        $sql = "SELECT attribute_code, frontend_input = 'multiselect'
              AND (is_filterable OR is_filterable_in_search OR is_visible_in_advanced_search) AS is_filter
            FROM {eav_attribute} JOIN {catalog_eav_attribute} USING (attribute_id)
            JOIN {eav_entity_type} USING (entity_type_id)
            WHERE entity_type_code = 'catalog_product' AND backend_type <> 'static'";
        $this->attributes ??= array_column($this->database->rows($sql, []), 'is_filter', 'attribute_code');
        return array_key_exists($column, $this->attributes);
    }
}
