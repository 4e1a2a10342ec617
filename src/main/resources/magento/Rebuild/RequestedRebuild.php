<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Repair\RequiredRebuilds;
use IndexerCoordinator\Cron\Shop\Pass;
use IndexerCoordinator\Cron\Shop\PassReport;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Framework\Indexer\Config\DependencyInfoProviderInterface;

/**
 * Does the work of indexer:reindex: invalidates indexes and their dependents, and rebuilds them as invalid indexes.
 * Only this run's own rebuilds count, because a valid index does not show when its rebuild began.
 *
 * A round gives each invalid index of the group one turn. Another round follows if a requested index is left.
 */
final class RequestedRebuild
{
    private const ALL = '*';
    /** The shop can invalidate an index during each of its rebuilds. This leaves room for the repairs of overlaps. */
    private const MAX_ROUNDS = 5;

    /** @var list<string> the named indexers and their dependents */
    private array $requested;
    /** @var list<string> the dependents that are left until the operator resumes them */
    private array $suspended;
    /** @var list<string> */
    private array $rebuilt;
    /** @var array<string, bool> the results of the current round */
    private array $results;
    private int $round;
    private ?int $waitingSince;

    /**
     * @param list<string> $named
     * @param array<string, mixed> $state from the previous pass
     */
    public function __construct(private Shop $shop, private PassReport $report, private array $named, array $state)
    {
        $all = $this->withDependents($named === [self::ALL] ? array_keys($shop->indexers()) : $named);
        $this->named = array_values(array_diff($named, [self::ALL]));
        $isSuspended = fn (string $id): bool => $this->suspendedIndexerOf($id) !== null;
        $this->suspended = array_values(array_filter(array_diff($all, $this->named), $isSuspended));
        $this->requested = array_values(array_diff($all, $this->suspended));
        $this->rebuilt = $state['rebuilt'];
        $this->results = $state['results'] ?? [];
        $this->round = $state['round'] ?? 1;
        $this->waitingSince = $state['waitingSince'] ?? null;
    }

    /**
     * Rebuilds at most one index. Returns the next pass, or the result.
     *
     * @param list<string> $group further indexers that the run's locks cover
     * @param list<string> $reset the indexers whose marks the node has just reset
     */
    public function advance(array $group, array $reset): Pass|bool
    {
        $group = [...$group, ...$this->requested];
        $turn = new RebuildTurn($this->shop, $this->inputsOf($group));
        $indexes = new InvalidIndexes($this->shop, $this->report, $group, $this->results);
        $indexes->noteResetMarks($reset);
        $refusals = $this->refusals($turn);
        if ($refusals) {
            echo implode("\n", $refusals), "\n";
            return false;
        }
        if (!$turn->tryToTake()) {
            return $this->keepWaiting();
        }
        $this->waitingSince = null;

        // All at once, so that the nodes rebuild the dependents even if this run fails or is cancelled.
        array_map($this->shop->invalidate(...), $this->due());
        (new RequiredRebuilds($this->shop))->add($this->suspended, 'its rebuild was requested');
        $next = $indexes->rebuildNext();
        $this->noteRebuilt($indexes->rebuilt());
        if ($next instanceof Pass) {
            $this->results = $indexes->results();
            return $this->nextPass();
        }
        return $next ? $this->endRound($indexes->isDeferred()) : false;
    }

    /** @return list<string> */
    private function refusals(RebuildTurn $turn): array
    {
        $refusals = [];
        foreach (array_diff($this->named, $this->requested) as $id) {
            $refusals[] = "$id: error: Magento has no such indexer, or it is not enabled";
        }
        foreach ($this->due() as $id) {
            $held = $this->suspendedIndexerOf($id);
            if ($held !== null) {
                $refusals[] = "$held: error: suspended in Magento; run bin/magento indexer:set-status invalid $held";
            } elseif ($turn->hasDoubtfulMark($id)) {
                // Magento's own words, which the node recognizes (OutputSigns.java).
                $refusals[] = "$id: error: the index is locked by another reindex process";
            }
        }
        return array_values(array_unique($refusals));
    }

    /** Magento skips a shared index if any of its indexers is suspended. */
    private function suspendedIndexerOf(string $id): ?string
    {
        $isSuspended = fn (string $indexer): bool => $this->shop->indexer($indexer)->getStatus() === 'suspended';
        return array_values(array_filter($this->shop->sharingIndex($id), $isSuspended))[0] ?? null;
    }

    /** After a long wait, the run frees its locks. The nodes then report the wait, and rebuild once it is over. */
    private function keepWaiting(): Pass|bool
    {
        $this->waitingSince ??= $this->shop->now();
        if ($this->shop->now() - $this->waitingSince < RebuildTurn::MAX_WAIT_SECONDS) {
            return $this->nextPass();
        }
        (new RequiredRebuilds($this->shop))->add($this->due(), 'its rebuild is left for a later run');
        array_map((new PendingRebuilds($this->shop))->noteErasedMark(...), $this->due());
        $this->report->markDeferred();
        return true;
    }

    /** @param list<string> $ids */
    private function noteRebuilt(array $ids): void
    {
        // A dependent that was rebuilt in an earlier round has read the old rows.
        $this->rebuilt = [...array_diff($this->rebuilt, $this->withDependents($ids)), ...$ids];
        $this->report->markRebuilt($this->rebuilt);
    }

    private function endRound(bool $isDeferred): Pass|bool
    {
        $unrepaired = array_filter($this->requested, (new UnrepairedIndexes($this->shop))->has(...));
        $left = array_unique([...$this->due(), ...array_filter($this->requested, $this->awaitsRepair(...))]);
        if (!$left && !$unrepaired) {
            return true;
        }
        if (!$left || $this->round >= self::MAX_ROUNDS) {
            $ids = implode(', ', $left ?: $unrepaired);
            echo "$ids: error: another process keeps invalidating the index, or overlapping its rebuild\n";
            return false;
        }
        if (!$isDeferred) {
            $this->round++;
        }
        $this->results = [];
        return $this->nextPass(delay: 1);
    }

    private function awaitsRepair(string $id): bool
    {
        return (new OutdatedIndexes($this->shop))->isCertain($id) || DueRepair::find($this->shop, $id) !== null;
    }

    private function nextPass(int $delay = 0): Pass
    {
        $state = [
            'rebuilt' => $this->rebuilt,
            'results' => $this->results,
            'round' => $this->round,
            'waitingSince' => $this->waitingSince,
        ];
        return new Pass($state, followsProgress: true, delay: $delay);
    }

    /** @return list<string> */
    private function due(): array
    {
        return array_values(array_diff($this->requested, $this->rebuilt));
    }

    /**
     * @param list<string> $ids
     * @return list<string> the enabled indexers that indexer:reindex rebuilds for these (IndexerGraph.java)
     */
    private function withDependents(array $ids): array
    {
        $dependencies = $this->shop->objects->get(DependencyInfoProviderInterface::class);
        $enabled = array_keys($this->shop->indexers());
        $found = array_values(array_intersect($enabled, $ids));
        for ($next = 0; $next < count($found); $next++) {
            foreach (array_diff($enabled, $found) as $id) {
                if (in_array($found[$next], $dependencies->getIndexerIdsToRunBefore($id), true)) {
                    $found[] = $id;
                }
            }
        }
        return $this->withSharedIndexes($found);
    }

    /**
     * @param list<string> $group
     * @return list<string> the group's indexers, and the sources of the requested ones in other groups
     */
    private function inputsOf(array $group): array
    {
        $sources = array_map((new IndexGraph($this->shop))->sourcesOf(...), $this->requested);
        $enabled = array_intersect(array_keys($this->shop->indexers()), array_merge($group, ...$sources));
        return $this->withSharedIndexes($enabled);
    }

    /**
     * @param array<string> $ids
     * @return list<string>
     */
    private function withSharedIndexes(array $ids): array
    {
        return array_values(array_unique(array_merge(...array_map($this->shop->sharingIndex(...), $ids))));
    }
}
