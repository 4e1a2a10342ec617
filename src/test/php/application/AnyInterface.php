<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

/** Stands in for the Magento interfaces that the scripts implement. */
interface AnyInterface
{
}
