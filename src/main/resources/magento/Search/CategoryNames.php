<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Search;

use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Catalog\Model\ResourceModel\Category\Collection as Categories;
use Magento\Elasticsearch\Model\ResourceModel\Index;
use Magento\Framework\DataObject;
use ReflectionProperty;

/** Reads category names in batches. Magento's search loads each category whole, which every pass would repeat. */
final class CategoryNames
{
    private const BATCH = 250;

    /** @var array<int, array<int, array<int, string|null>>> by store, batch and category */
    private array $names = [];

    private function __construct(private Shop $shop, private object $repository)
    {
    }

    /** Takes the place of the repository in the one class that reads nothing else, unless an extension replaced it. */
    public static function install(Shop $shop): void
    {
        $index = property_exists(Index::class, 'categoryRepository') ? $shop->objects->get(Index::class) : null;
        if (in_array(get_debug_type($index), [Index::class, Index::class . '\Interceptor'], true)) {
            $property = new ReflectionProperty(Index::class, 'categoryRepository');
            if (!$property->hasType()) {
                $property->setValue($index, new self($shop, $property->getValue($index)));
            }
        }
    }

    public function get(mixed $id, mixed $store = null): object
    {
        $batch = intdiv((int) $id, self::BATCH);
        $names = $this->names[(int) $store][$batch] ??= array_column(
            $this->shop->objects->create(Categories::class)
                ->setStoreId($store)
                ->addIdFilter(range($batch * self::BATCH, ($batch + 1) * self::BATCH - 1))
                ->addAttributeToSelect('name', 'left')
                ->getData(),
            'name',
            'entity_id'
        );
        return isset($names[$id]) ? new DataObject(['name' => $names[$id]]) : $this->repository->get($id, $store);
    }
}
