<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Collision;

use IndexerCoordinator\Check\Options;

/**
 * Repeats a manual reindex after one invalidation. It also runs inside each scheduled rebuild of rules, prices and
 * search, as it would if a large catalog made those outlast its interval.
 */
final class PeriodicReindex
{
    /** The command's arguments, and how often the nodes may rebuild each index beside it. */
    public const CASES = [
        'periodic-source' => [['inventory'], 2],
        'periodic-dependent' => [[Scenarios::SEARCH], 2],
        // The first rebuild, three repairs of collisions, and one for the sources.
        'periodic-twin' => [[Scenarios::TWIN], 5],
        'periodic-all' => [[], 5],
    ];
    private const MAX_SECONDS = 1800;

    public readonly int $limit;
    /** @var list<string> */
    private array $arguments;
    /** @var array<string, Pause> by indexer */
    private array $pauses = [];
    private int $interval;
    /** The first command waits for a scheduled rebuild, because it would otherwise take that work over. */
    private int $nextStart = PHP_INT_MAX;

    public function __construct(private Trial $trial, string $name)
    {
        [$this->arguments, $this->limit] = self::CASES[$name];
        $this->interval = Options::number('INTERVAL', 20);
    }

    /** Returns when the scheduled side has no work left, or has exceeded the limit. */
    public function play(callable $invalidate, callable $isSettled): void
    {
        array_map($this->arm(...), [Scenarios::RULES, Scenarios::PRICES, Scenarios::SEARCH]);
        $this->trial->startScheduled($invalidate);
        $this->trial->await('the end of the repairs', function () use ($isSettled): bool {
            $this->advance();
            return !$this->isWithinLimit() || $isSettled();
        }, self::MAX_SECONDS);
        array_map(fn (Pause $pause) => $pause->release(), $this->pauses);
    }

    /** @return array<string, int> by indexer, its scheduled rebuilds so far */
    public function counts(): array
    {
        return array_count_values($this->trial->log->begunBy(RebuildLog::SCHEDULED));
    }

    public function isWithinLimit(): bool
    {
        return max([0, ...array_values($this->counts())]) <= $this->limit;
    }

    private function advance(): void
    {
        $reached = array_filter($this->pauses, fn (Pause $pause): bool => $pause->isReached());
        if (!$this->trial->isManualRunning() && ($reached || time() >= $this->nextStart)) {
            $this->trial->startManual(...$this->arguments);
        }
        if ($this->trial->isManualRunning()) {
            $this->trial->advanceManual();
            $this->nextStart = time() + $this->interval;
        }
        foreach ($reached as $indexer => $pause) {
            $pause->release();
            $this->arm($indexer);
        }
    }

    private function arm(string $indexer): void
    {
        $this->pauses[$indexer] = new Pause(RebuildLog::SCHEDULED, $indexer, 'start');
    }
}
