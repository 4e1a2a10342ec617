<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use RuntimeException;

/** Measures the CPU time of the watch run for one price, with and without the recommended settings. */
final class PriceCost
{
    /** The first change is not counted, because it fills the file cache. */
    private const CHANGES = 6;

    private int $price = 100;

    public function __construct(private TestShop $shop, private Nodes $nodes)
    {
    }

    public function run(): bool
    {
        if (ini_get('opcache.enable_cli')) {
            throw new RuntimeException('Turn off opcache.enable_cli in php.ini, because it would apply to both sides.');
        }
        $this->shop->configure(['probe/job/schedule' => '']);
        $this->shop->reset(1);
        $sides = ['defaults' => $this->nodes, 'recommended' => $this->nodes];
        if (getenv('BASELINE')) {
            $sides['defaults'] = new Nodes(getenv('BASELINE'));
        }
        foreach (range(1, Options::number('ROUNDS', 1)) as $round) {
            $medians = [];
            foreach (Rounds::order(array_keys($sides), $round) as $name) {
                $samples = $this->measure($sides[$name], $name);
                $medians[$name] = Rounds::median($samples);
                printf("%s: median %.2f s (%.2f to %.2f)\n", $name, $medians[$name], min($samples), max($samples));
            }
            printf("round %d: %.2f times the CPU time\n", $round, $medians['recommended'] / $medians['defaults']);
        }
        return true;
    }

    /** @return list<float> the CPU seconds of PHP and its guard for each change */
    private function measure(Nodes $nodes, string $settings): array
    {
        $nodes->settings = Nodes::SETTINGS[$settings];
        $nodes->start(['web1']);
        $nodes->trigger('index_cron', '--wait');
        $samples = array_map(fn (): float => $this->changePrice($nodes), range(1, self::CHANGES));
        $nodes->stop();
        return array_slice($samples, 1);
    }

    private function changePrice(Nodes $nodes): float
    {
        // Even after waiting for watchSpacing, the run must end before the next scheduled one.
        Process::await('a quiet moment', fn (): bool => time() % 60 >= 5 && time() % 60 <= 40 && $nodes->areIdle());
        [, $before] = $nodes->cpuSeconds();
        $this->shop->setPrice(0, ++$this->price);
        Process::await('the price', fn (): bool => $this->shop->indexedPrice(0) === $this->price && $nodes->areIdle());
        [, $after] = $nodes->cpuSeconds();
        return $after - $before;
    }
}
