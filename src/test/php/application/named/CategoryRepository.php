<?php

declare(strict_types=1);

namespace Magento\Catalog\Model;

use Magento\Framework\DataObject;

/** Stands in for the repository that loads each category only once per process. */
class CategoryRepository
{
    protected array $instances = [];

    public function get(int $id, int $store): DataObject
    {
        return $this->instances[$id][$store] ??= new DataObject(['name' => "loaded-$id"]);
    }
}
