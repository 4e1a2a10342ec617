<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

/** Compares `reindex` with `indexer:reindex`, by the CPU time of the whole machine while two nodes are running. */
final class RebuildCost
{
    private const ROUNDS = 3;
    private const MAX_RATIO = 1.25;

    public function __construct(private TestShop $shop, private Nodes $nodes)
    {
    }

    public function run(): bool
    {
        $this->shop->configure(['probe/job/schedule' => '']);
        $this->shop->reset();
        $this->nodes->start();
        $this->nodes->trigger('index_cron', '--wait');
        $magento = $ours = [];
        foreach (range(1, self::ROUNDS) as $round) {
            $magento[] = $this->measure('indexer:reindex', fn () => $this->shop->magento('indexer:reindex'));
            $ours[] = $this->measure('reindex', fn () => $this->nodes->command('reindex'));
        }
        $this->nodes->stop();
        $ratio = min($ours) / min($magento);
        printf("reindex uses %.2f times the CPU time; target: %.2f\n", $ratio, self::MAX_RATIO);
        return $ratio <= self::MAX_RATIO;
    }

    private function measure(string $name, callable $rebuild): float
    {
        // What one rebuild leaves for the views must not count against the next.
        $this->nodes->trigger('index_cron', '--wait');
        Process::await('the views', fn (): bool => $this->shop->isSettled() && $this->nodes->areIdle());
        [$started, $before] = [microtime(true), Usage::cpuSeconds()];
        $rebuild();
        $cpu = Usage::cpuSeconds() - $before;
        printf("%s: %.1f s, %.1f s of CPU time\n", $name, microtime(true) - $started, $cpu);
        return $cpu;
    }
}
