<?php

declare(strict_types=1);

namespace Magento\Framework;

/** Stands in for Magento's generic record. */
class DataObject
{
    public function __construct(private array $data)
    {
    }

    public function getName(): string
    {
        return $this->data['name'];
    }
}
