<?php

declare(strict_types=1);

namespace Magento\Catalog\Model;

use IndexerCoordinator\Fake\Storage;

/** Stands in for the source of a rule's category condition, which reads each product only once per process. */
class ProductCategoryList
{
    private array $categoryIdList = [];

    public function of(int $product): string
    {
        return $this->categoryIdList[$product] ??= Storage::setting("category-$product");
    }
}
