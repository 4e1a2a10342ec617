<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\View;

use IndexerCoordinator\Cron\Shop\Database;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\CatalogRule\Model\Indexer\IndexBuilder;
use Magento\CatalogRule\Model\Indexer\ReindexRuleGroupWebsite;
use ReflectionProperty;

/**
 * Postpones the refill of catalogrule_group_website to the end of a scheduled run. Magento refills that table after
 * every batch of the rule view, by scanning all rule rows. No index reads it.
 */
final class RuleGroupRefill
{
    private const FLAG = 'rule_groups';
    private const PROPERTY = 'reindexRuleGroupWebsite';

    private function __construct(private Database $database, private object $original)
    {
    }

    /** Takes the place of Magento's class. A preference would not reach compiled code. May be called repeatedly. */
    public static function install(Shop $shop): void
    {
        if (!property_exists(IndexBuilder::class, self::PROPERTY)) {
            return;
        }
        $property = new ReflectionProperty(IndexBuilder::class, self::PROPERTY);
        $builder = $shop->objects->get(IndexBuilder::class);
        $original = $property->hasType() ? null : $property->getValue($builder);
        if ($original !== null && !$original instanceof self) {
            $property->setValue($builder, new self($shop->database, $original));
        }
    }

    public static function performIfDue(Shop $shop): void
    {
        if ($shop->database->flag(self::FLAG)) {
            $shop->objects->get(ReindexRuleGroupWebsite::class)->execute();
            $shop->database->setFlag(self::FLAG, []);
        }
    }

    /** @param mixed $useAdditionalTable true if Magento is about to replace all rule tables */
    public function execute(mixed $useAdditionalTable = false): mixed
    {
        if ($useAdditionalTable) {
            return $this->original->execute(true);
        }
        if (!$this->database->flag(self::FLAG)) {
            $this->database->setFlag(self::FLAG, ['due' => true]);
        }
        return true;
    }
}
