<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use RuntimeException;

/** Changes prices in overlapping transactions, under Magento's cron and under indexCron, and counts what is lost. */
final class Overlap
{
    private const STEADY = ['changes' => 360, 'writers' => 4];
    private const HEAVY = ['changes' => 2100, 'writers' => 14];
    private const MAX_TAG_RATIO = 1.5;

    public function __construct(
        private TestShop $shop,
        private Nodes $nodes,
        private PurgeLog $purges,
        private Varnish $varnish
    ) {
    }

    public function run(): bool
    {
        if (count($this->shop->products) < self::HEAVY['changes']) {
            throw new RuntimeException('The shop needs ' . self::HEAVY['changes'] . ' simple products in categories.');
        }
        $this->varnish->start($this->shop);
        $this->shop->configure(['probe/job/schedule' => '']);
        $isolation = $this->shop->sql("SHOW VARIABLES LIKE 't%_isolation'");
        echo "isolation level: {$isolation[0]['Value']}\n";
        // Prices differ from those of earlier checks, so that every write is a change.
        $price = 200 + time() % 1000 * 4;

        $this->shop->reset(self::HEAVY['changes']);
        $finish = $this->shop->cron(...);
        $cron = $this->measure('cron, steady load', self::STEADY, $price, $this->cronEveryMinute(), $finish);
        $this->measure('cron, heavy load', self::HEAVY, $price + 1, $this->cronEveryMinute(), $finish);

        $this->shop->reset(self::HEAVY['changes']);
        $this->nodes->start();
        $finish = fn () => $this->nodes->trigger('index_cron', '--wait');
        $steady = $this->measure('watch, steady load', self::STEADY, $price + 2, static fn () => null, $finish);
        $heavy = $this->measure('watch, heavy load with faults', self::HEAVY, $price + 3, $this->faults(), $finish);
        $this->nodes->stop();

        $incremental = $this->shop->indexRows();
        $this->shop->rebuild();
        $rebuilt = $this->shop->indexRows();
        $differences = count(array_diff($incremental, $rebuilt)) + count(array_diff($rebuilt, $incremental));
        printf("%d of %d index rows differ from a clean rebuild\n", $differences, count($rebuilt));
        echo "bounds: nothing lost, stale or different; under the steady load, at most one purge request per run\n";
        printf("        and %.1f times cron's product tags\n", self::MAX_TAG_RATIO);
        return $steady['lost'] + $steady['stale'] + $heavy['lost'] + $heavy['stale'] + $differences === 0
            && $steady['requests'] <= $steady['runs']
            && $steady['products'] <= self::MAX_TAG_RATIO * $cron['products'];
    }

    private function cronEveryMinute(): callable
    {
        $minutes = 0;
        return function (float $seconds) use (&$minutes): void {
            if ($seconds >= ($minutes + 1) * 60) {
                $minutes++;
                $this->shop->cron();
            }
        };
    }

    /** Kills a node during a run, rebuilds the price index, and kills another node. */
    private function faults(): callable
    {
        $kill = function (): void {
            touch(TestShop::WORK . '/price.hang');
            Process::await('a price update', fn (): bool => !file_exists(TestShop::WORK . '/price.hang'));
            $this->nodes->stopHolder(SIGKILL);
            $this->nodes->start();
        };
        $faults = [20 => $kill, 75 => fn () => $this->nodes->trigger('catalog_product_price'), 110 => $kill];
        return static function (float $seconds) use (&$faults): void {
            if ($faults && $seconds >= array_key_first($faults)) {
                reset($faults)();
                unset($faults[array_key_first($faults)]);
            }
        };
    }

    /**
     * @param array{changes: int, writers: int} $load
     * @param callable(float): void $tick called during the load, with its age in seconds
     * @param callable(): void $finish performs one scheduled run
     * @return array<string, int>
     */
    private function measure(string $name, array $load, int $price, callable $tick, callable $finish): array
    {
        $products = range(0, $load['changes'] - 1);
        array_map($this->varnish->price(...), $products);
        $started = microtime(true);
        $runs = $this->nodes->runs();
        $writers = new Writers($load['changes'], $load['writers'], $price);
        while ($writers->areRunning()) {
            $tick(microtime(true) - $started);
            usleep(200000);
        }
        Process::await($name, function () use ($finish): bool {
            $finish();
            return $this->shop->isSettled();
        });
        $wrong = fn (callable $read): int => count(array_diff(array_map($read, $products), [$price]));
        $result = $this->purges->count($started) + [
            'runs' => $this->nodes->runs() - $runs,
            'lost' => $wrong($this->shop->indexedPrice(...)),
            'stale' => $wrong($this->varnish->price(...)),
        ];
        printf(
            "%s: %d of %d changes lost, %d stale pages; %d purge requests with %d product tags, %d with categories%s\n",
            $name,
            $result['lost'],
            $load['changes'],
            $result['stale'],
            $result['requests'],
            $result['products'],
            $result['categories'],
            $result['runs'] > 0 ? "; {$result['runs']} runs" : ''
        );
        return $result;
    }
}
