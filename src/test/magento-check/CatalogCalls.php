<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use Magento\Catalog\Api\BasePriceStorageInterface;
use Magento\Catalog\Api\CategoryLinkManagementInterface;
use Magento\Catalog\Api\CategoryLinkRepositoryInterface;
use Magento\Catalog\Api\CategoryManagementInterface;
use Magento\Catalog\Api\CategoryRepositoryInterface;
use Magento\Catalog\Api\Data\BasePriceInterface;
use Magento\Catalog\Api\Data\CategoryProductLinkInterface;
use Magento\Catalog\Api\Data\TierPriceInterface;
use Magento\Catalog\Api\ProductRepositoryInterface;
use Magento\Catalog\Api\TierPriceStorageInterface;
use Magento\Catalog\Model\Category;
use Magento\Catalog\Model\Product\Action;
use Magento\Catalog\Model\ResourceModel\Product as ProductResource;
use Magento\CatalogRule\Api\CatalogRuleRepositoryInterface;
use Magento\CatalogRule\Model\Indexer\Rule\RuleProductProcessor;
use Magento\Framework\ObjectManagerInterface;
use Magento\Framework\Registry;
use Magento\InventoryApi\Api\Data\SourceItemInterface;
use Magento\InventoryApi\Api\SourceItemsSaveInterface;
use Magento\InventoryApi\Api\SourceRepositoryInterface;
use RuntimeException;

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

    public function setCategoryActive(int $category, bool $active): void
    {
        $this->objects->create(Category::class)->setStoreId(0)->load($category)->setIsActive((int) $active)->save();
    }

    public function assignSecondStock(int $website): void
    {
        (new SecondStock())->assignTo($website);
        (new SecondStock())->addSource(SecondStock::SPARE_SOURCE);
    }

    public function setSourceEnabled(string $code, bool $enabled): void
    {
        $sources = $this->objects->get(SourceRepositoryInterface::class);
        $source = $sources->get($code);
        $source->setEnabled($enabled);
        $sources->save($source);
    }

    public function setSourceAssigned(string $code, bool $assigned): void
    {
        (new SecondStock())->setAssigned($code, $assigned);
    }

    public function setPosition(string $sku, int $category, int $position): void
    {
        $link = $this->objects->create(CategoryProductLinkInterface::class);
        $link->setSku($sku)->setCategoryId($category)->setPosition($position);
        $this->objects->get(CategoryLinkRepositoryInterface::class)->save($link);
    }

    /** @param list<string> $children */
    public function setChildren(string $sku, array $children): void
    {
        $parent = $this->products->get($sku);
        $ids = array_map(fn (string $child) => $this->products->get($child)->getId(), $children);
        $parent->getExtensionAttributes()->setConfigurableProductLinks($ids);
        $this->products->save($parent);
    }

    public function setPrice(string $sku, int $price): void
    {
        $change = $this->objects->create(BasePriceInterface::class)->setSku($sku)->setStoreId(0)->setPrice($price);
        self::requireNone($this->objects->get(BasePriceStorageInterface::class)->update([$change]));
    }

    public function setTierPrice(string $sku, int $price, int $quantity): void
    {
        $tier = $this->objects->create(TierPriceInterface::class)->setSku($sku)->setWebsiteId(0)
            ->setCustomerGroup('all groups')->setQuantity($quantity)->setPriceType('fixed')->setPrice($price);
        self::requireNone($this->objects->get(TierPriceStorageInterface::class)->replace([$tier]));
    }

    /** @param array<string> $skus */
    public function setStock(array $skus, string $source, int $quantity): void
    {
        $item = fn (string $sku): object => $this->objects->create(SourceItemInterface::class, ['data' => [
            'sku' => $sku,
            'source_code' => $source,
            'quantity' => $quantity,
            'status' => (int) ($quantity > 0),
        ]]);
        $this->objects->get(SourceItemsSaveInterface::class)->execute(array_map($item, array_values($skus)));
    }

    public function setCategory(string $sku, int $category): void
    {
        // The repositories cache the old assignments. Magento 2.4.6 has no _resetState().
        (fn () => $this->instances = [])->call($this->objects->get(CategoryRepositoryInterface::class));
        $this->objects->get(ProductRepositoryInterface::class)->cleanCache();
        $this->objects->get(CategoryLinkManagementInterface::class)->assignProductToCategories($sku, [$category]);
    }

    public function setWebsite(int $product, int $website, bool $assigned): void
    {
        $this->objects->get(Action::class)->updateWebsites([$product], [$website], $assigned ? 'add' : 'remove');
    }

    /** @param list<int> $products */
    public function setStatus(array $products, bool $enabled): void
    {
        $this->objects->get(Action::class)->updateAttributes($products, ['status' => $enabled ? 1 : 2], 0);
    }

    public function setRule(int $id, int $percent, bool $active): void
    {
        $rules = $this->objects->create(CatalogRuleRepositoryInterface::class);
        $rules->save($rules->get($id)->setDiscountAmount($percent)->setIsActive((int) $active));
    }

    /** @param list<object> $errors */
    private static function requireNone(array $errors): void
    {
        if ($errors) {
            throw new RuntimeException($errors[0]->getMessage());
        }
    }
}
