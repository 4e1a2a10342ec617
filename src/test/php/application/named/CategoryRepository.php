<?php

declare(strict_types=1);

namespace Magento\Catalog\Model;

use IndexerCoordinator\Fake\Storage;

/** Stands in for the repository that loads each category only once per process. */
class CategoryRepository
{
    protected array $instances = [];

    public function load(string $view): void
    {
        if (!$this->instances) {
            Storage::trace("$view loads the categories");
            $this->instances = ['root'];
        }
    }
}
