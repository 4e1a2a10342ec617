<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\Process;
use IndexerCoordinator\Check\TestShop;
use RuntimeException;

/** Plays the visits and the changes of a load in real time, on one side. Its counts cover the last period. */
final class LoadTrial
{
    /** Seconds after the load by which its last change must be saved. */
    private const MAX_LAG = 15;

    public int $renders = 0;
    /** The visits that were still waiting at the end. Many of them mean that the load is too high for this machine. */
    public int $missedVisits = 0;
    /** @var array<int, float> by product, when its new price was saved */
    public array $repricedAt = [];
    public IndexDelays $indexDelays;
    /** The CPU time of the API requests, which is the same work on every side. */
    public float $feedSeconds = 0.0;

    /** @var array<string, string> by path, a digest of the cached page */
    private array $digests = [];
    /** @var list<array{second: float, calls: list<list<mixed>>, kind: string, products: list<int>}> not yet saved */
    private array $requests;
    private ?Process $request = null;
    private ?float $startedAt = null;
    private int $playedSeconds = 0;

    public function __construct(
        private TestShop $shop,
        private PageCache $cache,
        private Visitors $visitors,
        private int $visitsPerSecond,
        LoadFeed $feed
    ) {
        $this->requests = $feed->requests;
    }

    /** Caching the pages that will be requested has the same effect as caching the whole shop. */
    public function warm(): void
    {
        $this->digests = array_map($this->cache->digest(...), $this->visitors->pages());
    }

    /** Plays the next period. It always ends on time, so that all sides count the same number of scheduled runs. */
    public function play(Indexing $side, int $seconds): void
    {
        $this->renders = 0;
        $this->missedVisits = 0;
        $this->repricedAt = [];
        $this->indexDelays = new IndexDelays($this->shop);
        $this->feedSeconds = 0.0;
        $this->startedAt ??= microtime(true);
        $from = $this->playedSeconds;
        $this->playedSeconds += $seconds;
        foreach (range($from * $this->visitsPerSecond, $this->playedSeconds * $this->visitsPerSecond - 1) as $number) {
            if ($this->elapsed() > $this->playedSeconds) {
                $this->missedVisits++;
                continue;
            }
            $page = $this->visitors->visits[$number];
            do {
                $side->startIfDue();
                $this->advanceFeed($this->elapsed());
                $this->indexDelays->poll();
                $wait = $number / $this->visitsPerSecond - $this->elapsed();
                usleep((int) (1e6 * max(0, min($wait, 0.05))));
            } while ($wait > 0.05);
            $digest = $this->cache->digest($page);
            if ($digest !== $this->digests[$page->path]) {
                $this->digests[$page->path] = $digest;
                $this->renders++;
            }
        }
    }

    /** Saves the remaining changes, and returns no sooner than this long after the last period. */
    public function finishFeed(int $seconds): void
    {
        while ($this->requests || $this->elapsed() < $this->playedSeconds + $seconds) {
            $this->advanceFeed($this->elapsed());
            $this->indexDelays->poll();
            if ($this->requests && $this->elapsed() > $this->playedSeconds + self::MAX_LAG) {
                throw new RuntimeException('The shop is too slow for the changes of this load.');
            }
            usleep(50000);
        }
    }

    private function elapsed(): float
    {
        return microtime(true) - $this->startedAt;
    }

    /** Each request has a process of its own, as in the REST API. */
    private function advanceFeed(float $second): void
    {
        $exitCode = $this->request?->exitCode();
        if ($exitCode !== null) {
            if ($exitCode !== 0) {
                throw new RuntimeException('A change has failed; see ' . TestShop::WORK . '/changes.log');
            }
            $saved = array_shift($this->requests);
            $this->indexDelays->start($saved['products']);
            if ($saved['kind'] === 'price') {
                $this->repricedAt += array_fill_keys($saved['products'], microtime(true));
            }
            $this->feedSeconds += $this->request->usedSeconds;
            $this->request = null;
        }
        if ($this->request === null && $this->requests && $second >= $this->requests[0]['second']) {
            $this->request = new Process('changes.log', ...TestShop::callCommand($this->requests[0]['calls']));
        }
    }
}
