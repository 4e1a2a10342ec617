<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

/** Processes that give the first products a new price, in overlapping transactions. */
final class Writers
{
    /** @var list<Process> */
    private array $processes;
    private string $log;

    public function __construct(int $changes, int $writers, int $price)
    {
        $this->log = "writers-$price.log";
        $start = fn (array $share): Process
            => new Process($this->log, PHP_BINARY, __DIR__ . '/writer.php', "$price", ...$share);
        $positions = array_map('strval', range(0, $changes - 1));
        $this->processes = array_map($start, array_chunk($positions, intdiv($changes, $writers)));
    }

    public function areRunning(): bool
    {
        return (bool) array_filter($this->processes, fn (Process $writer): bool => $writer->isRunning());
    }

    /** @return array<int, float> by product id, when its change was committed */
    public function commits(): array
    {
        preg_match_all('/^(\d+) ([\d.]+)$/m', file_get_contents(TestShop::WORK . "/$this->log"), $lines);
        return array_combine($lines[1], array_map('floatval', $lines[2]));
    }
}
