<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

/** Measures the time from the commit of a price to its purge, while transactions overlap, and the idle CPU time. */
final class Latency
{
    private const CHANGES = 400;
    private const WRITERS = 8;
    private const MAX_SEARCH_UPDATES = 1.3;
    /** Seconds to wait after the last commit. A view's version does not show that a late commit is still pending. */
    private const LATE_COMMIT_WAIT = 10;

    public function __construct(private TestShop $shop, private Nodes $nodes, private PurgeLog $purges)
    {
    }

    public function run(): bool
    {
        $this->shop->configure(['probe/job/schedule' => '']);
        $this->shop->reset(self::CHANGES);
        // Prices differ from those of the reset and of earlier checks, so that every write is a change.
        $price = 200 + time() % 1000 * 3;
        $this->nodes->start();
        $this->nodes->trigger('index_cron', '--wait');
        $search = new SearchEngine($this->shop);
        $documents = $search->countDocuments(array_slice($this->shop->products, 0, self::CHANGES));
        $before = $search->writes();
        [$median, $p95, $lost] = $this->measure('magento.watch', $price, static fn () => null);
        $this->nodes->trigger('index_cron', '--wait');
        $updates = ($search->writes() - $before) / $documents;
        printf("search updates per change: %.2f (bound: %.1f)\n", $updates, self::MAX_SEARCH_UPDATES);

        $this->measureIdleCpu();
        $this->nodes->stop();

        if (getenv('BASELINE')) {
            $baseline = $this->measureBaseline(getenv('BASELINE'), $price + 2);
            printf("delay: median %.2f times the baseline's\n", $median / $baseline);
        }
        $nextMinute = time() + 60;
        $cron = $this->measure("Magento's cron", $price + 1, function () use (&$nextMinute): void {
            if (time() >= $nextMinute) {
                $nextMinute += 60;
                $this->shop->cron();
            }
        });
        printf("delay: median %.2f times cron's, p95 %.2f times\n", $median / $cron[0], $p95 / $cron[1]);
        return $lost === 0 && $updates <= self::MAX_SEARCH_UPDATES;
    }

    /** Prints the seconds that the nodes and their jobs use in a minute. */
    private function measureIdleCpu(): void
    {
        $before = $this->nodes->cpuSeconds();
        sleep(60);
        [$nodes, $jobs] = array_map(fn ($end, $start) => $end - $start, $this->nodes->cpuSeconds(), $before);
        printf("idle CPU per minute: %.2f s (two nodes %.2f s, their jobs %.2f s)\n", $nodes + $jobs, $nodes, $jobs);
    }

    /** Returns the median delay of the version that has this launcher. */
    private function measureBaseline(string $launcher, int $price): float
    {
        [$current, $this->nodes] = [$this->nodes, new Nodes($launcher)];
        $this->nodes->start();
        $this->nodes->trigger('index_cron', '--wait');
        [$median] = $this->measure('baseline', $price, static fn () => null);
        $this->nodes->trigger('index_cron', '--wait');
        $this->measureIdleCpu();
        $this->nodes->stop();
        $this->nodes = $current;
        return $median;
    }

    /** @return array{float, float, int} the median and the 95th percentile in seconds, and the lost changes */
    private function measure(string $name, int $price, callable $tick): array
    {
        $writers = new Writers(self::CHANGES, self::WRITERS, $price);
        [$lastStale, $lastWrite] = [[], time()];
        Process::await($name, function () use ($writers, $price, $tick, &$lastStale, &$lastWrite): bool {
            $lastWrite = $writers->areRunning() ? time() : $lastWrite;
            $finished = time() - $lastWrite >= self::LATE_COMMIT_WAIT;
            $tick();
            $now = microtime(true);
            $changed = array_slice($this->shop->products, 0, self::CHANGES);
            $lastStale = array_fill_keys(array_diff($changed, $this->shop->indexedAt($price)), $now) + $lastStale;
            return $finished && $this->shop->isSettled() && $this->nodes->areIdle();
        });
        $delays = [];
        // A product that is disabled or sold out has no indexed price.
        foreach (array_intersect_key($writers->commits(), array_flip($this->shop->indexedAt())) as $id => $committed) {
            // A purge does not count if the index was still stale afterwards.
            $purges = $this->purges->since(max($committed, $lastStale[$id] ?? 0));
            $delays[] = ($purges["cat_p_$id"] ?? INF) - $committed;
        }
        sort($delays);
        [$median, $p95] = [$delays[intdiv(count($delays), 2)], $delays[(int) ceil(count($delays) * 0.95) - 1]];
        $lost = count(array_filter($delays, 'is_infinite'));
        printf("%s: median %.1f s, p95 %.1f s, %d of %d changes lost\n", $name, $median, $p95, $lost, count($delays));
        return [$median, $p95, $lost];
    }
}
