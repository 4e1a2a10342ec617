<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Slice;

/** What a pass of index_cron hands to the next. The changelogs and the journal hold all that must survive the run. */
final class RunState
{
    public ?int $startedAt = null;
    /** When the work of a scheduled run was last done. */
    public ?int $scheduledAt = null;
    /** @var array<string, int> by view, the version up to which this run must index it */
    public array $due = [];
    /** @var list<string> the views that have left changes to a further slice */
    public array $unfinished = [];
    /** @var array<string, int> by view, its changelog's head when the last slice was chosen, unless that was small */
    public array $heads = [];

    /** @var list<string>|null the postponed views and their dependents, if the next pass is theirs */
    public ?array $only = null;
    /** @var list<string> the postponed views that wait for the next minute */
    public array $blocked = [];
    public int $retries = 0;
    public bool $lockTimedOut = false;
    /** @var array<string, string> by step that fails the run, its error */
    public array $failed = [];

    public int $size = SliceSize::FIRST;
    public bool $hasDoubled = false;
    /** @var array{int, float} the entities and the seconds of the last slice */
    public array $lastSlice = [0, 0.0];
    /** @var array{float, float} the last two samples of a pass's fixed seconds, as derived and as measured */
    public array $derivedCosts = [0.0, 0.0];
    public array $measuredCosts = [0.0, 0.0];

    public int $slices = 0;
    public int $countedAt = 0;
    /** @var array<string, int> by view, an estimate of its backlog */
    public array $counts = [];
    /** @var array<string, float> by view, the seconds per entity */
    public array $pace = [];

    /** @param array<string, mixed> $fields */
    public function __construct(array $fields)
    {
        foreach ($fields as $name => $value) {
            $this->$name = $value;
        }
    }
}
