<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

/** Compares `reindex` with `indexer:reindex`, by the CPU time of the whole machine while two nodes are running. */
final class RebuildCost
{
    private const ROUNDS = 3;

    public function __construct(private TestShop $shop, private Nodes $nodes)
    {
    }

    public function run(): bool
    {
        $this->shop->configure(['probe/job/schedule' => '']);
        $this->shop->reset();
        $this->nodes->start();
        $this->nodes->trigger('index_cron', '--wait');
        $this->compare('all indexes');
        $this->compare('prices and search', 'catalog_product_price');
        $this->compare('one index', 'catalogsearch_fulltext');

        // Without damage, a reindex that does nothing would equal Magento's too.
        $this->shop->sql('TRUNCATE {catalog_product_index_price}');
        $this->nodes->command('reindex');
        $this->settle();
        $this->nodes->stop();
        $comparison = new RebuildComparison($this->shop, new SearchEngine($this->shop));
        return $comparison->countWrong('reindex', 'the nodes') === 0;
    }

    private function compare(string $title, string ...$ids): void
    {
        $magento = $ours = [];
        foreach (range(1, self::ROUNDS) as $round) {
            $magento[] = $this->measure('indexer:reindex', fn () => $this->shop->magento('indexer:reindex', ...$ids));
            $ours[] = $this->measure('reindex', fn () => $this->nodes->command('reindex', ...$ids));
        }
        printf("%s: reindex uses %.2f times the CPU time\n", $title, min($ours) / min($magento));
    }

    private function settle(): void
    {
        $this->nodes->trigger('index_cron', '--wait');
        Process::await('the views', fn (): bool => $this->shop->isSettled() && $this->nodes->areIdle());
    }

    private function measure(string $name, callable $rebuild): float
    {
        // What one rebuild leaves for the views must not count against the next.
        $this->settle();
        [$started, $before] = [microtime(true), Usage::cpuSeconds()];
        $rebuild();
        $cpu = Usage::cpuSeconds() - $before;
        printf("%s: %.1f s, %.1f s of CPU time\n", $name, microtime(true) - $started, $cpu);
        return $cpu;
    }
}
