<?php

declare(strict_types=1);

namespace Magento\Elasticsearch\Model\ResourceModel;

/** Stands in for the class that adds category names to search documents. */
class Index
{
    public function __construct(protected $categoryRepository)
    {
    }

    public function names(string $ids): string
    {
        $name = fn ($id) => $this->categoryRepository->get((int) $id, 1)->getName();
        return implode(' ', array_map($name, explode(' ', $ids)));
    }
}
