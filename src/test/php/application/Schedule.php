<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

/** A cron schedule that evaluates only the minute field: "*" or a number. */
final class Schedule
{
    /** @var array<string, mixed> */
    private array $values = [];

    /** @param list<mixed> $arguments */
    public function __call(string $setter, array $arguments): self
    {
        $this->values[substr($setter, strlen('set'))] = $arguments[0];
        return $this;
    }

    public function trySchedule(): bool
    {
        $minute = strtok($this->values['CronExpr'], ' ');
        return $minute === '*' || (int) $minute === (int) gmdate('i', $this->values['ScheduledAt']);
    }
}
