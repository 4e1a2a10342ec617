<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

/** Measures the time until a changed price is both indexed and purged, and the idle CPU time of two nodes. */
final class Latency
{
    private const CHANGES = 20;
    private const SECONDS_BETWEEN_CHANGES = 3;

    public function __construct(private TestShop $shop, private Nodes $nodes, private PurgeLog $purges)
    {
    }

    public function run(): bool
    {
        $this->shop->configure(['probe/job/schedule' => '']);
        $this->shop->reset();
        $nextMinute = time() + 60;
        [$cronMedian] = $this->measure("Magento's cron", 61, function () use (&$nextMinute): void {
            if (time() >= $nextMinute) {
                $nextMinute += 60;
                $this->shop->cron();
            }
        });
        $this->nodes->start();
        sleep(10);
        [$median, $p95] = $this->measure('magento.watch', 62, static fn () => null);

        sleep(15);
        $before = $this->nodes->cpuSeconds();
        sleep(60);
        [$nodes, $jobs] = array_map(fn ($end, $start) => $end - $start, $this->nodes->cpuSeconds(), $before);
        printf("idle CPU per minute: %.2f s (two nodes %.2f s, their jobs %.2f s)\n", $nodes + $jobs, $nodes, $jobs);
        $this->nodes->stop();
        echo "targets: median 1.5 s and a tenth of cron's, p95 6 s, idle CPU 2 s\n";
        return $median <= min(1.5, $cronMedian / 10) && $p95 <= 6 && $nodes + $jobs <= 2;
    }

    /** @return array{float, float} the median and the 95th percentile in seconds */
    private function measure(string $name, int $price, callable $tick): array
    {
        $started = microtime(true);
        $changed = $lastStale = $delays = [];
        Process::await($name, function () use ($started, $price, $tick, &$changed, &$lastStale, &$delays): bool {
            $next = count($changed);
            if ($next < self::CHANGES && microtime(true) >= $started + $next * self::SECONDS_BETWEEN_CHANGES) {
                $changed[$next] = $lastStale[$next] = microtime(true);
                $this->shop->setPrice($next, $price);
            }
            $tick();
            foreach (array_diff_key($changed, $delays) as $product => $changedAt) {
                $now = microtime(true);
                $tag = 'cat_p_' . $this->shop->products[$product];
                // A purge does not count if the index was still stale afterwards.
                if ($this->shop->indexedPrice($product) !== $price) {
                    $lastStale[$product] = $now;
                } elseif (isset($this->purges->since($lastStale[$product])[$tag])) {
                    $delays[$product] = microtime(true) - $changedAt;
                }
            }
            return count($delays) === self::CHANGES;
        });
        sort($delays);
        $result = [$delays[intdiv(self::CHANGES, 2)], $delays[(int) ceil(self::CHANGES * 0.95) - 1]];
        printf("%s: median %.1f s, p95 %.1f s\n", $name, ...$result);
        return $result;
    }
}
