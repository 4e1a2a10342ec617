<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Collision;

use IndexerCoordinator\Check\Nodes;
use IndexerCoordinator\Check\Process;
use IndexerCoordinator\Check\TestShop;
use RuntimeException;

/** The collisions that have no counterpart under cron alone. */
final class NodeScenarios
{
    public const NAMES = ['triggered', 'forgotten-cron', 'takeover'];

    private const INVALIDATED_BY_RULES = [Scenarios::RULES, Scenarios::TWIN, Scenarios::PRICES, Scenarios::SEARCH];

    public function __construct(
        private TestShop $shop,
        private Nodes $nodes,
        private Prices $prices,
        private Trial $trial
    ) {
    }

    public function play(string $name): void
    {
        match ($name) {
            'triggered' => $this->triggerDuringManualPrices(),
            'forgotten-cron' => $this->takeTurnsWithCron(),
            'takeover' => $this->takeOverDuringManualPrices(),
        };
    }

    /** Without a wait, search is built from the old prices, and the command then skips search. */
    private function triggerDuringManualPrices(): void
    {
        $this->prices->reverseUnlogged();
        $manual = new Pause(RebuildLog::MANUAL, Scenarios::PRICES, 'publish');
        $this->trial->startManual(Scenarios::PRICES);
        $this->trial->await('the manual rebuild of prices', $manual->isReached(...));
        $this->triggerSearchDuring($manual);
    }

    /** Cron meets a rebuild of the nodes, and then a trigger meets a rebuild of cron. */
    private function takeTurnsWithCron(): void
    {
        $scheduled = new Pause(RebuildLog::SCHEDULED, Scenarios::RULES, 'start');
        $this->prices->applyNewDiscount();
        $this->trial->await('the scheduled rebuild of rules', $scheduled->isReached(...));
        $this->trial->startForgottenCron();
        $this->trial->advanceManual();
        $scheduled->release();
        $this->trial->await('the nodes', fn (): bool => $this->shop->isSettled() && $this->nodes->areIdle());

        // The pause lets cron reach the invalid indexes first.
        $this->nodes->command('pause', ...self::INVALIDATED_BY_RULES);
        $this->prices->applyNewDiscount();
        $this->prices->reverseUnlogged();
        $cron = new Pause(RebuildLog::MANUAL, Scenarios::PRICES, 'publish');
        $this->trial->startForgottenCron();
        $this->trial->await("cron's rebuild of prices", $cron->isReached(...));
        $this->nodes->command('resume', ...self::INVALIDATED_BY_RULES);
        $this->triggerSearchDuring($cron);
    }

    /** A takeover that resets the command's mark starts a second rebuild, and the command publishes an empty table. */
    private function takeOverDuringManualPrices(): void
    {
        $killed = new Pause(RebuildLog::SCHEDULED, Scenarios::PRICES, 'fill');
        $this->prices->applyNewDiscount();
        $this->trial->await('the scheduled rebuild of prices', $killed->isReached(...));
        $this->nodes->stop(SIGKILL);
        $this->trial->log->awaitDeathOf(RebuildLog::SCHEDULED);
        $killed->release();

        $this->shop->magento('indexer:reset', Scenarios::PRICES);
        $manual = new Pause(RebuildLog::MANUAL, Scenarios::PRICES, 'publish');
        $this->trial->startManual(Scenarios::PRICES);
        $this->trial->await('the manual rebuild of prices', $manual->isReached(...));
        $takeover = new Pause(RebuildLog::SCHEDULED, Scenarios::PRICES, 'fill');
        $this->trial->startScheduled(fn () => $this->nodes->start());
        $this->trial->advanceScheduled($takeover);
        $manual->release();
        $this->trial->advanceManual();
        $takeover->release();
    }

    private function triggerSearchDuring(Pause $other): void
    {
        $earlier = count($this->trial->log->begunBy(RebuildLog::SCHEDULED));
        $search = new Pause(RebuildLog::SCHEDULED, Scenarios::SEARCH, 'built');
        $trigger = null;
        $this->trial->startScheduled(function () use (&$trigger): void {
            $trigger = $this->nodes->startCommand('trigger', Scenarios::SEARCH, '--wait');
        });
        $this->trial->advanceScheduled($search);
        $other->release();
        $this->trial->advanceManual();
        $search->release();
        $this->requireRebuildBy($trigger, $earlier);
    }

    /** @param int $earlier the number of the nodes' rebuilds before the trigger */
    private function requireRebuildBy(Process $trigger, int $earlier): void
    {
        $exitCode = null;
        $this->trial->await('the result of the trigger', function () use ($trigger, &$exitCode): bool {
            $exitCode = $trigger->exitCode();
            return $exitCode !== null;
        });
        $rebuilt = array_slice($this->trial->log->begunBy(RebuildLog::SCHEDULED), $earlier);
        if ($exitCode !== 0 || !in_array(Scenarios::SEARCH, $rebuilt, true)) {
            throw new RuntimeException("The trigger exited with $exitCode, after " . count($rebuilt) . ' rebuilds.');
        }
    }
}
