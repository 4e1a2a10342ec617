<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Shop;

use Magento\Framework\Module\Manager as Modules;
use Magento\Framework\Mview\View\ChangelogBatchWalker\IdsContext;
use Magento\Framework\ObjectManagerInterface;
use ReflectionProperty;

/**
 * Clears the catalog data that Magento keeps in memory for the life of a process. An indexer would otherwise process a
 * new change with the data that an earlier one has read, and the change would count as indexed.
 *
 * Magento's _resetState() is no alternative: 2.4.6 lacks it, and so do the rule plugins of later versions.
 */
final class CatalogCaches
{
    private const RULE_PLUGINS = 'Magento\CatalogRuleConfigurable\Plugin\CatalogRule\Model';
    private const SINCE_2_4_7 = 'Magento\Inventory\Model\GetStockItemData\IsProductAssignedToStockCacheStorage';
    /** Replaces the class above. */
    private const SINCE_2_4_9 = 'Magento\Inventory\Model\IsProductAssignedToStock\CacheStorage';

    /** By class, the properties that hold such data. */
    private const CACHES = [
        'Magento\Catalog\Model\CategoryRepository' => ['instances'],
        'Magento\Catalog\Model\ProductCategoryList' => ['categoryIdList'],
        'Magento\Catalog\Model\ProductRepository' => ['instances', 'instancesById'],
        'Magento\CatalogInventory\Model\StockRegistryStorage' => ['stockItems', 'stockStatuses'],
        self::RULE_PLUGINS . '\ConfigurableProductsProvider' => ['productIds'],
        self::RULE_PLUGINS . '\Rule\ConfigurableProductHandler' => ['childrenProducts'],
        self::SINCE_2_4_7 => ['cachedItemData'],
        self::SINCE_2_4_9 => ['cache'],
        'Magento\InventoryCatalog\Model\Cache\LegacyStockStatusStorage' => ['storage'],
        'Magento\InventoryCatalog\Model\Cache\ProductIdsBySkusStorage' => ['storage'],
        'Magento\InventoryCatalog\Model\Cache\ProductSkusByIdsStorage' => ['storage'],
        'Magento\InventoryCatalog\Model\Cache\ProductTypesBySkusStorage' => ['storage'],
        'Magento\InventoryConfiguration\Model\LegacyStockItem\CacheStorage' => ['cachedItems'],
    ];

    public static function clear(ObjectManagerInterface $objects): void
    {
        // Asking the object manager for a class would create it, even if its module is disabled.
        $shared = fn (): array => $this->_sharedInstances;
        $existing = Hooks::attempt('clearing of caches', fn (): array => $shared->call($objects)) ?? [];
        foreach (self::CACHES as $class => $names) {
            foreach (array_filter($existing, fn (mixed $object): bool => $object instanceof $class) as $cache) {
                foreach (array_filter($names, fn (string $name): bool => property_exists($class, $name)) as $name) {
                    $property = new ReflectionProperty($class, $name);
                    $empty = $property->getDefaultValue() ?? [];
                    Hooks::attempt("clearing of $class", fn () => $property->setValue($cache, $empty));
                }
            }
        }
    }

    /** @return list<string> the caches of enabled modules that this shop has renamed or removed */
    public static function unclearable(ObjectManagerInterface $objects): array
    {
        $unclearable = [];
        foreach (self::CACHES as $class => $properties) {
            $isExpected = $objects->get(Modules::class)->isEnabled('Magento_' . explode('\\', $class)[1])
                && self::belongsToVersion($class);
            foreach ($isExpected ? $properties : [] as $name) {
                if (!property_exists($class, $name)) {
                    $unclearable[] = "$class::\$$name";
                }
            }
        }
        return $unclearable;
    }

    private static function belongsToVersion(string $class): bool
    {
        return match ($class) {
            self::SINCE_2_4_7 => class_exists(IdsContext::class) && !class_exists(self::SINCE_2_4_9),
            self::SINCE_2_4_9 => class_exists($class),
            default => true,
        };
    }
}
