<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

/** One side of the comparison. Methods that wait call $meanwhile repeatedly. */
interface Indexing
{
    /** Indexes and purges all pending changes, and removes what an earlier fault has left behind. */
    public function reset(): void;

    /** Lets a different side take over. */
    public function stop(): void;

    /** Call this repeatedly to keep the side's schedule in real time. It does not wait. */
    public function startIfDue(): void;

    /** @return array<string, float> by part, the CPU time so far, once the run in progress has ended */
    public function cpuSeconds(): array;

    /** Performs the work of one minute without waiting for that minute. The run may fail. */
    public function runScheduled(callable $meanwhile): void;

    /** Waits until nothing more would be indexed or purged without an operator. */
    public function settle(callable $meanwhile): void;

    /** Makes a change, and calls $then before the next scheduled run, which would purge its categories. */
    public function whileCategoriesWait(callable $change, callable $then): void;

    /** Makes a change, and sends SIGKILL to the process that manages the run, once it has written the price index. */
    public function killAfterPrices(callable $change): void;
}
