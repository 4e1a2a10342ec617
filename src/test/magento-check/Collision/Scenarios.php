<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Collision;

use IndexerCoordinator\Check\TestShop;

/** The orders in which a manual reindex and a scheduled rebuild meet. */
final class Scenarios
{
    public const NAMES = ['manual-second', 'manual-first', 'invalidated', 'twin', 'random'];
    public const RULES = 'catalogrule_rule';
    public const TWIN = 'catalogrule_product';
    public const PRICES = 'catalog_product_price';
    public const SEARCH = 'catalogsearch_fulltext';

    private const MOMENTS = [
        [self::RULES, 'start'],
        [self::RULES, 'built'],
        [self::PRICES, 'start'],
        [self::PRICES, 'fill'],
        [self::PRICES, 'publish'],
        [self::PRICES, 'built'],
        [self::SEARCH, 'start'],
        [self::SEARCH, 'built'],
    ];
    /** Each includes an indexer other than the paused one, so Magento never skips the whole command. */
    private const ARGUMENTS = [[], [self::RULES], [self::TWIN], [self::PRICES]];
    private const MAX_LEAD_MICROSECONDS = 2000000;

    public function __construct(private TestShop $shop, private Prices $prices, private Trial $trial)
    {
    }

    public function play(string $name): void
    {
        match ($name) {
            'manual-second' => $this->reindexDuring(self::PRICES, 'publish', self::PRICES),
            'manual-first' => $this->rebuildSearchDuringManualPrices(),
            'invalidated' => $this->applyRulesDuringManualPrices(),
            'twin' => $this->reindexDuring(self::RULES, 'start', self::TWIN),
            'random' => $this->reindexAtRandom(),
        };
    }

    /** Magento skips the busy index, builds its dependents from the old rows, and marks them valid. */
    private function reindexDuring(string $indexer, string $point, string $argument): void
    {
        $scheduled = $this->pauseScheduledRebuild($indexer, $point);
        $this->trial->startManual($argument);
        $this->trial->advanceManual();
        $scheduled->release();
    }

    /** The scheduled side builds search from the old prices, and the command then skips search. */
    private function rebuildSearchDuringManualPrices(): void
    {
        $this->prices->reverseUnlogged();
        // An indexer:reset before the command leaves the same state, but the nodes could then reach prices first.
        $invalidate = fn () => $this->shop->setStatus(self::SEARCH, 'invalid');
        $this->duringManualPrices($invalidate, new Pause(RebuildLog::SCHEDULED, self::SEARCH, 'built'));
    }

    /** A second price rebuild empties the table that the command is about to publish. */
    private function applyRulesDuringManualPrices(): void
    {
        $scheduled = new Pause(RebuildLog::SCHEDULED, self::PRICES, 'fill');
        $this->duringManualPrices($this->prices->applyNewDiscount(...), $scheduled);
    }

    /** Depends only on the state of mt_rand(). Once the sides have met, both run freely. */
    private function reindexAtRandom(): void
    {
        [$indexer, $point] = self::MOMENTS[array_rand(self::MOMENTS)];
        $arguments = self::ARGUMENTS[array_rand(self::ARGUMENTS)];
        $resets = mt_rand(0, 1) === 1;
        $lead = mt_rand(0, self::MAX_LEAD_MICROSECONDS);
        $command = $resets ? 'reset and reindex' : 'reindex';
        printf("  %s %s at \"%s\" of %s\n", $command, $arguments[0] ?? 'everything', $point, $indexer);

        $scheduled = $this->pauseScheduledRebuild($indexer, $point);
        if ($resets) {
            $this->shop->magento('indexer:reset', ...$arguments);
        }
        $this->trial->startManual(...$arguments);
        $this->trial->advanceManual(untilOverlap: true);
        usleep($lead);
        $scheduled->release();
    }

    private function pauseScheduledRebuild(string $indexer, string $point): Pause
    {
        $pause = new Pause(RebuildLog::SCHEDULED, $indexer, $point);
        $this->trial->startScheduled($this->prices->applyNewDiscount(...));
        $this->trial->await("the scheduled rebuild of $indexer", $pause->isReached(...));
        return $pause;
    }

    private function duringManualPrices(callable $invalidate, Pause $scheduled): void
    {
        $manual = new Pause(RebuildLog::MANUAL, self::PRICES, 'publish');
        $this->trial->startManual(self::PRICES);
        $this->trial->await('the manual rebuild of prices', $manual->isReached(...));
        $this->trial->startScheduled($invalidate);
        $this->trial->advanceScheduled($scheduled);
        $manual->release();
        $this->trial->advanceManual();
        $scheduled->release();
    }
}
