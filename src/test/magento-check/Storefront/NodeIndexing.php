<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\Nodes;
use IndexerCoordinator\Check\Process;
use IndexerCoordinator\Check\TestShop;
use RuntimeException;

/** Indexing by the nodes. */
final class NodeIndexing implements Indexing
{
    private const JOURNAL = "flag_code = 'indexer_coordinator_purge'";
    private const REPAIRS = "flag_code RLIKE '^indexer_coordinator_(outdated|pending_rebuild|unpurged)_'";

    /** @param array<string, mixed> $settings keys of the section "magento" */
    public function __construct(private TestShop $shop, private Nodes $nodes, private array $settings)
    {
    }

    public function reset(): void
    {
        $this->nodes->settings = $this->settings;
        $this->nodes->start();
        Process::await('the nodes', function (): bool {
            $this->nodes->trigger('index_cron', '--wait');
            return $this->isSettled();
        });
        // The nodes purge all listings at most once in ten minutes.
        $this->shop->sql("DELETE FROM {flag} WHERE flag_code = 'indexer_coordinator_search_outage'");
    }

    public function stop(): void
    {
        $this->nodes->stop();
    }

    /** The nodes keep their own schedule. */
    public function startIfDue(): void
    {
    }

    public function cpuSeconds(): array
    {
        Process::await('the nodes', $this->nodes->areIdle(...));
        return array_combine(['the nodes', 'indexing PHP'], $this->nodes->cpuSeconds());
    }

    public function runScheduled(callable $meanwhile): void
    {
        // Lets a watch run meet the fault first, as it does in a shop.
        sleep(2);
        $runs = $this->nodes->runs();
        Process::await('a scheduled run', function () use ($meanwhile, $runs): bool {
            $this->nodes->startCommand('trigger', 'index_cron', '--wait')->wait($meanwhile);
            return $this->nodes->runs() > $runs;
        });
    }

    /** Triggers nothing: the nodes must recover by themselves. */
    public function settle(callable $meanwhile): void
    {
        Process::await('the pending changes and purges', function () use ($meanwhile): bool {
            $meanwhile();
            return $this->isSettled();
        });
    }

    public function whileCategoriesWait(callable $change, callable $then): void
    {
        // Category tags wait for a minute after their last purge, or until the next scheduled run.
        $isEarlyInMinute = fn (): bool => time() % 60 >= 3 && time() % 60 <= 25;
        Process::await('the start of a minute', fn (): bool => $isEarlyInMinute() && $this->nodes->areIdle());
        $this->shop->sql("UPDATE {flag} SET flag_data = JSON_SET(flag_data, '$.categoriesPurgedAt', UNIX_TIMESTAMP())
            WHERE " . self::JOURNAL);
        $change();
        Process::await('a watch run', fn (): bool => $this->shop->isSettled() && $this->nodes->areIdle());
        $then();
        if (!preg_grep('/^cat_c_/', $this->pendingTags())) {
            throw new RuntimeException('No category tags were waiting when the fault began.');
        }
    }

    public function killAfterPrices(callable $change): void
    {
        touch(TestShop::WORK . '/price.hang');
        $change();
        Process::await('a price update', fn (): bool => !file_exists(TestShop::WORK . '/price.hang'));
        $this->nodes->stopHolder(SIGKILL);
        $this->nodes->start();
    }

    public function isSettled(): bool
    {
        // A run can record a repair just before it ends, or turn one into an invalid index.
        return !$this->hasPendingWork() && $this->nodes->areIdle() && !$this->hasPendingWork();
    }

    private function hasPendingWork(): bool
    {
        $repairs = $this->shop->sql('SELECT 1 FROM {flag} WHERE ' . self::REPAIRS);
        return $repairs || !$this->shop->isSettled() || $this->pendingTags();
    }

    /** @return list<string> */
    private function pendingTags(): array
    {
        $rows = $this->shop->sql('SELECT flag_data FROM {flag} WHERE ' . self::JOURNAL);
        return json_decode($rows[0]['flag_data'] ?? '{}', true)['tags'] ?? [];
    }
}
