<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use Magento\Catalog\Api\CategoryManagementInterface;
use Magento\Catalog\Api\ProductRepositoryInterface;
use Magento\Catalog\Model\Category;
use Magento\Catalog\Model\Product\Action;
use Magento\Catalog\Model\ResourceModel\Product as ProductResource;
use Magento\CatalogRule\Api\CatalogRuleRepositoryInterface;
use Magento\CatalogRule\Model\Indexer\Rule\RuleProductProcessor;
use Magento\Framework\ObjectManagerInterface;
use Magento\Framework\Registry;

/** Calls the services behind the Admin's mass actions and the REST API. */
final class CatalogCalls
{
    private ProductRepositoryInterface $products;

    public function __construct(private ObjectManagerInterface $objects)
    {
        $this->products = $objects->get(ProductRepositoryInterface::class);
    }

    /**
     * @param list<string> $skus
     * @param array<string, mixed> $values
     */
    public function updateAll(array $skus, array $values): void
    {
        $ids = array_map(fn (string $sku) => $this->products->get($sku)->getId(), $skus);
        $this->objects->get(Action::class)->updateAttributes($ids, $values, 0);
    }

    /**
     * @param list<string> $skus
     * @param array<string, mixed> $values
     */
    public function save(array $skus, array $values): void
    {
        array_map(fn (string $sku) => $this->products->save($this->products->get($sku)->addData($values)), $skus);
    }

    /** @param list<string> $skus those that an earlier attempt has deleted are skipped */
    public function delete(array $skus): void
    {
        $this->objects->get(Registry::class)->register('isSecureArea', true);
        $exists = $this->objects->get(ProductResource::class)->getIdBySku(...);
        array_map($this->products->deleteById(...), array_filter($skus, $exists));
    }

    /** The Admin's mass action works in batches of 100 products. */
    public function reprice(int $firstId, int $count, int $price): void
    {
        foreach (array_chunk(range($firstId, $firstId + $count - 1), 100) as $ids) {
            $this->objects->get(Action::class)->updateAttributes($ids, ['price' => $price], 0);
        }
    }

    /** Also requests the rebuild that every save of a rule causes before Magento 2.4.8. */
    public function setDiscount(int $rule, int $percent): void
    {
        $rules = $this->objects->get(CatalogRuleRepositoryInterface::class);
        $connection = $this->objects->get(ProductResource::class)->getConnection()->beginTransaction();
        $rules->save($rules->get($rule)->setDiscountAmount($percent));
        $this->objects->get(RuleProductProcessor::class)->markIndexerAsInvalid();
        $connection->commit();
    }

    public function move(int $category, int $parent): void
    {
        $this->objects->get(CategoryManagementInterface::class)->move($category, $parent);
    }

    public function setAnchor(int $category, bool $anchored): void
    {
        $this->objects->create(Category::class)->setStoreId(0)->load($category)->setIsAnchor((int) $anchored)->save();
    }
}
