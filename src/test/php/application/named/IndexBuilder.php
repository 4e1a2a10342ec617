<?php

declare(strict_types=1);

namespace Magento\CatalogRule\Model\Indexer;

/** Stands in for the rule indexer, which refills the table of rule groups after each product. */
class IndexBuilder
{
    public function __construct(private $reindexRuleGroupWebsite)
    {
    }

    public function reindexById(): void
    {
        $this->reindexRuleGroupWebsite->execute();
    }
}
