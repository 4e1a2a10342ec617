<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\Process;
use IndexerCoordinator\Check\TestShop;
use RuntimeException;

/** Plays the visits and the changes of a load in real time, on one side. */
final class LoadTrial
{
    public int $renders = 0;
    /** @var array<int, float> by product, when its new price was saved */
    public array $repricedAt = [];
    /** The CPU time of the API requests, which is the same work on every side. */
    public float $feedSeconds = 0.0;

    /** @var array<string, string> by path, a digest of the cached page */
    private array $digests = [];
    /** @var list<array{second: float, calls: list<list<mixed>>, repriced: list<int>}> the first may be in progress */
    private array $requests;
    private ?Process $request = null;

    public function __construct(private PageCache $cache, private Visitors $visitors, LoadFeed $feed)
    {
        $this->requests = $feed->requests;
    }

    /** Caching the pages that will be requested has the same effect as caching the whole shop. */
    public function warm(): void
    {
        $this->digests = array_map($this->cache->digest(...), $this->visitors->pages());
    }

    /** Returns the seconds that it has taken, which exceed the given ones if the shop could not keep up. */
    public function play(Indexing $side, int $seconds): float
    {
        $started = microtime(true);
        foreach ($this->visitors->visits as $number => $page) {
            do {
                $side->startIfDue();
                $this->advanceFeed(microtime(true) - $started);
                $wait = $started + $number * $seconds / count($this->visitors->visits) - microtime(true);
                usleep((int) (1e6 * max(0, min($wait, 0.05))));
            } while ($wait > 0.05);
            $digest = $this->cache->digest($page);
            if ($digest !== $this->digests[$page->path]) {
                $this->digests[$page->path] = $digest;
                $this->renders++;
            }
        }
        if ($this->requests) {
            throw new RuntimeException('The shop is too slow for the changes of this load.');
        }
        return microtime(true) - $started;
    }

    /** Each request has a process of its own, as in the REST API. */
    private function advanceFeed(float $second): void
    {
        $exitCode = $this->request?->exitCode();
        if ($exitCode !== null) {
            if ($exitCode !== 0) {
                throw new RuntimeException('A change has failed; see ' . TestShop::WORK . '/changes.log');
            }
            $this->repricedAt += array_fill_keys(array_shift($this->requests)['repriced'], microtime(true));
            $this->feedSeconds += $this->request->usedSeconds;
            $this->request = null;
        }
        if ($this->request === null && $this->requests && $second >= $this->requests[0]['second']) {
            $this->request = new Process('changes.log', ...TestShop::callCommand($this->requests[0]['calls']));
        }
    }
}
