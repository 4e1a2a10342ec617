<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

/** A page that the check visits. */
final class Page
{
    /**
     * @param bool $changes whether the catalog changes alter its content
     * @param bool $isCold whether it is first requested during the fault, like a page that has just expired
     * @param bool $isNeverPurged whether it has none of the tags that Magento purges for its change
     */
    public function __construct(
        public readonly string $path,
        public readonly bool $changes = true,
        public readonly bool $isCold = false,
        public readonly bool $isNeverPurged = false
    ) {
    }

    public static function ofProduct(int $id): self
    {
        return new self("catalog/product/view/id/$id");
    }

    public static function ofCategory(int $id, string $query): self
    {
        return new self("catalog/category/view/id/$id?$query");
    }
}
