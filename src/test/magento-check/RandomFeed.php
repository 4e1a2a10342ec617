<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use Closure;
use RuntimeException;

/** Applies the same random changes under Magento's cron and under indexCron, and compares each with a clean rebuild. */
final class RandomFeed
{
    private const CHANGES = 1000;
    private const PARTS = 4;

    private SearchEngine $search;
    private RebuildComparison $comparison;
    private string $restartMysql;
    private string $seed;
    private BulkChanges $bulk;
    /** Called repeatedly while changes are being made. */
    private ?Closure $tick = null;

    public function __construct(private TestShop $shop, private Nodes $nodes)
    {
        $this->search = new SearchEngine($shop);
        $this->comparison = new RebuildComparison($shop, $this->search);
        $this->seed = getenv('SEED') ?: '1';
        $this->bulk = new BulkChanges($shop, $this->seed, $this->php(...));
        $this->restartMysql = getenv('RESTART_MYSQL')
            ?: throw new RuntimeException("Set RESTART_MYSQL to a command that restarts the shop's MySQL server.");
    }

    public function run(): bool
    {
        $showSoldOut = (int) $this->seed % 2 === 0 ? '1' : '0';
        $this->shop->configure(['probe/job/schedule' => '', TestShop::SHOW_SOLD_OUT => $showSoldOut]);
        $parts = explode(',', getenv('FEEDS') ?: 'bulk,single,cron-bulk,cron-single');
        return !array_sum(array_map(fn (string $part): ?int => match ($part) {
            'bulk' => $this->bulkUnderIndexCron(),
            'single' => $this->underIndexCron(),
            'cron-bulk' => $this->underCron($part, $this->resetBulk(...), $this->bulk->apply(...)),
            'cron-single' => $this->underCron(
                $part,
                $this->reset(...),
                fn () => array_map($this->feed(...), range(0, self::PARTS - 1))
            ),
        }, $parts));
    }

    private function bulkUnderIndexCron(): int
    {
        $this->resetBulk();
        $this->nodes->start();
        $this->nodes->trigger('index_cron', '--wait');
        // A killed import is first examined after a minute.
        $examined = time() + 90;
        $this->bulk->apply();
        Process::await('the killed import', fn (): bool => time() >= $examined && $this->shop->isSettled());
        $this->stopWhenSettled();
        return $this->comparison->countWrong('bulk', 'indexCron');
    }

    private function underIndexCron(): int
    {
        $this->reset();
        $this->nodes->start();
        touch(TestShop::WORK . '/price.hang');
        $this->tick = function (): void {
            if (!file_exists(TestShop::WORK . '/price.hang') && !file_exists(TestShop::WORK . '/killed')) {
                touch(TestShop::WORK . '/killed');
                $this->nodes->stopHolder(SIGKILL);
                $this->nodes->start();
            }
        };
        $this->feed(0);
        if (!file_exists(TestShop::WORK . '/killed')) {
            throw new RuntimeException('No node was killed, because no price update ran during the changes.');
        }
        $this->tick = null;
        $this->feed(1);
        Process::run('sh', '-c', $this->restartMysql);
        $this->shop->connect();
        $this->feed(2);
        $this->search->block(true);
        try {
            $this->feed(3);
        } finally {
            $this->search->block(false);
        }
        $this->stopWhenSettled();
        $name = 'indexCron, with a killed node, a MySQL restart and a blocked search index';
        return $this->comparison->countWrong('single', $name);
    }

    private function stopWhenSettled(): void
    {
        // Nothing is triggered by hand: the nodes must catch up, and resolve their problems, by themselves.
        Process::await('indexCron', fn (): bool => $this->shop->isSettled() && $this->nodes->areHealthy());
        Process::await('the late changes', function (): bool {
            $this->nodes->trigger('index_cron', '--wait');
            return $this->shop->isSettled() && $this->nodes->areIdle();
        });
        $this->nodes->stop();
    }

    private function underCron(string $part, callable $reset, callable $change): void
    {
        $reset();
        $next = time() + 60;
        $this->tick = function () use (&$next): void {
            if (time() >= $next) {
                $next += 60;
                $this->shop->cron();
            }
        };
        $change();
        $this->tick = null;
        Process::await('cron', function (): bool {
            $this->shop->cron();
            return $this->shop->isSettled();
        });
        $this->comparison->countWrong($part, "Magento's cron");
    }

    private function reset(): void
    {
        $this->shop->reset();
        Process::run(PHP_BINARY, __DIR__ . '/change-catalog.php');
        $this->shop->rebuild();
    }

    private function resetBulk(): void
    {
        Process::run(PHP_BINARY, __DIR__ . '/change-catalog.php');
        $this->bulk->reset();
        // Magento rebuilds some indexes before those that they read.
        $this->shop->rebuild();
        $this->shop->rebuild();
    }

    private function feed(int $part): void
    {
        if ($this->php('change-catalog.php', "$this->seed.$part", (string) intdiv(self::CHANGES, self::PARTS)) !== 0) {
            throw new RuntimeException('A change has failed; see ' . TestShop::WORK . '/changes.log');
        }
    }

    private function php(string $script, string ...$arguments): int
    {
        return Process::script(fn () => $this->tick?->__invoke(), $script, ...$arguments);
    }
}
