<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Collision;

use IndexerCoordinator\Check\Process;
use IndexerCoordinator\Check\TestShop;

/** The rebuilds of catalog indexes that the test module has logged since this object was created. */
final class RebuildLog
{
    public const MANUAL = 'manual';
    public const SCHEDULED = 'scheduled';

    private const FILE = TestShop::WORK . '/rebuilds';
    private const LINE = '/^(?<time>\S+) (?<side>\w+) (?<event>\w+) (?<indexer>catalog\w+|inventory) (?<pid>\d+)\n/m';
    /** Without a lock wait, only a few statements lie between a claim and its rebuild. */
    private const BLOCKED_SECONDS = 5;

    private int $offset;

    public function __construct()
    {
        $this->offset = strlen(file_get_contents(self::FILE));
    }

    /** @return list<string> a description of each rebuild that began during one of the other side */
    public function overlaps(): array
    {
        $overlaps = [];
        $running = [];
        foreach ($this->events() as ['side' => $side, 'event' => $event, 'indexer' => $indexer]) {
            unset($running[$side]);
            if ($event !== 'begin') {
                continue;
            }
            foreach ($running as $other) {
                $overlaps[] = "$side $indexer during $other";
            }
            $running[$side] = "$side $indexer";
        }
        return $overlaps;
    }

    /** The indexer for whose application lock this side is waiting inside Magento. */
    public function awaitedBy(string $side): ?string
    {
        $last = array_column($this->events(), null, 'side')[$side] ?? null;
        if ($last === null || $last['event'] !== 'claim') {
            return null;
        }
        return microtime(true) - (float) $last['time'] >= self::BLOCKED_SECONDS ? $last['indexer'] : null;
    }

    /** Waits until this side's process is gone, and logs the end of its rebuild, which a killed process cannot do. */
    public function awaitDeathOf(string $side): void
    {
        ['indexer' => $indexer, 'pid' => $pid] = array_column($this->events(), null, 'side')[$side];
        Process::await("the end of process $pid", fn (): bool => !posix_kill((int) $pid, 0));
        file_put_contents(self::FILE, microtime(true) . " $side end $indexer $pid\n", FILE_APPEND);
    }

    public function isAnyRunning(): bool
    {
        return in_array('begin', array_column($this->events(), 'event', 'side'), true);
    }

    /** @return list<string> */
    public function begunBy(string $side): array
    {
        $isBegin = fn (array $line): bool => $line['side'] === $side && $line['event'] === 'begin';
        return array_column(array_filter($this->events(), $isBegin), 'indexer');
    }

    /** @return list<array<string>> */
    private function events(): array
    {
        preg_match_all(self::LINE, file_get_contents(self::FILE, offset: $this->offset), $lines, PREG_SET_ORDER);
        return $lines;
    }
}
