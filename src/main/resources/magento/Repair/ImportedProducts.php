<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

/** The products of imports, by what the views may have missed. A list may contain an id more than once. */
final class ImportedProducts
{
    /** @var list<int> */
    public array $all = [];
    /** @var list<int> new products, and those whose links, options or unknown data were written */
    public array $unlogged = [];
    /** @var list<int> those with a filterable multiselect value, for which the attribute view has no trigger */
    public array $filters = [];
    /** @var list<int> those with settings that all stocks read, but on which the inventory view has no trigger */
    public array $stockSettings = [];
}
