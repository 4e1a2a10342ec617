<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use Magento\Catalog\Model\Product\Action;
use Magento\Framework\App\ResourceConnection;
use Magento\Framework\ObjectManagerInterface;
use RuntimeException;

/** Changes a part of the catalog through Magento's APIs. */
final class Catalog
{
    private const SIMPLE_PRODUCTS = 60;
    private const FAMILIES = 20;
    private const SOURCES = ['default', SecondStock::SOURCE];

    /** @var array<int, string> the SKUs of simple products by id, including the children of the families */
    private array $simple;

    /** @var array<int, array<int, string>> the children of each configurable product */
    private array $families = [];

    /** @var array<int, string> simple and configurable products */
    private array $all;

    /** @var list<int> */
    private array $categories;

    /** @var list<int> */
    private array $websites;

    /** @var list<int> */
    private array $rules;

    private CatalogCalls $calls;

    public function __construct(private ObjectManagerInterface $objects)
    {
        $this->calls = new CatalogCalls($objects);
        $this->simple = $this->pairs("SELECT entity_id, sku FROM {catalog_product_entity} WHERE type_id = 'simple'"
            . ' AND entity_id NOT IN (SELECT child_id FROM {catalog_product_relation})', self::SIMPLE_PRODUCTS);
        $parents = $this->pairs(
            "SELECT entity_id, sku FROM {catalog_product_entity} WHERE type_id = 'configurable'",
            self::FAMILIES
        );
        foreach (array_keys($parents) as $parent) {
            $this->simple += $this->families[$parent] = $this->pairs('SELECT entity_id, sku FROM'
                . " {catalog_product_entity} JOIN {catalog_product_relation} ON child_id = entity_id"
                . " WHERE parent_id = $parent");
        }
        $this->all = $this->simple + $parents;
        $this->categories = array_keys($this->pairs('SELECT entity_id, 1 FROM {catalog_category_entity}'
            . ' WHERE level > 1 AND entity_id NOT IN'
            . " (SELECT entity_id FROM {catalog_category_entity_varchar} WHERE value LIKE 'Probe %')", 10));
        $this->websites = array_keys($this->pairs('SELECT website_id, 1 FROM {store_website} WHERE website_id', 2));
        $this->rules = array_keys($this->pairs('SELECT rule_id, 1 FROM {catalogrule}'));
        if (count($parents) < self::FAMILIES || count($this->websites) < 2 || !$this->rules) {
            throw new RuntimeException('The shop needs two websites, 20 configurable products and a catalog rule.');
        }
    }

    /** Gives everything that the random changes touch a known value. */
    public function reset(): void
    {
        (new SecondStock())->assignTo($this->websites[1]);
        $this->calls->setStatus(array_keys($this->all), enabled: true);
        $this->objects->get(Action::class)->updateWebsites(array_keys($this->all), $this->websites, 'add');
        foreach ($this->simple as $sku) {
            $this->calls->setPrice($sku, 100);
            $this->calls->setTierPrice($sku, 99, 10);
        }
        array_map(fn (string $source) => $this->calls->setStock($this->simple, $source, 100), self::SOURCES);
        foreach ($this->all as $id => $sku) {
            $this->calls->setCategory($sku, $this->categories[$id % count($this->categories)]);
        }
        array_map(fn (int $rule) => $this->calls->setRule($rule, 10, active: true), $this->rules);
    }

    /** Makes one change that depends only on the state of mt_rand(), and returns its description. */
    public function changeAtRandom(): string
    {
        $pick = fn (array $values): mixed => array_values($values)[mt_rand(0, count($values) - 1)];
        [$sku, $id, $source] = [$pick($this->simple), $pick(array_keys($this->all)), $pick(self::SOURCES)];
        [$draw, $amount, $on] = [mt_rand(1, 100), mt_rand(1, 90), mt_rand(0, 2) > 0];
        [$method, $arguments] = match (true) {
            $draw <= 25 => ['setPrice', [$sku, 100 + $amount]],
            $draw <= 40 => ['setTierPrice', [$sku, $amount, $on ? 1 : 10]],
            $draw <= 60 => ['setStock', [[$sku], $source, $on ? $amount : 0]],
            $draw <= 70 => ['setStock', [$pick($this->families), $source, $on ? 0 : $amount]],
            $draw <= 80 => ['setCategory', [$this->all[$id], $pick($this->categories)]],
            $draw <= 89 => ['setWebsite', [$id, $pick($this->websites), $on]],
            $draw <= 99 => ['setStatus', [[$id], $on]],
            default => ['setRule', [$pick($this->rules), $amount, $on]],
        };
        $this->calls->$method(...$arguments);
        return "$method " . json_encode($arguments);
    }

    /** @return array<int, string> */
    private function pairs(string $sql, int $limit = PHP_INT_MAX): array
    {
        $resource = $this->objects->get(ResourceConnection::class);
        $prefixed = preg_replace_callback('/\{(\w+)}/', fn (array $name) => $resource->getTableName($name[1]), $sql);
        return $resource->getConnection()->fetchPairs("$prefixed ORDER BY 1 LIMIT $limit");
    }
}
