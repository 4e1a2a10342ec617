<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Slice;

/** What a pass of index_cron hands to the next. The changelogs and the journal hold all that must survive the run. */
final class RunState
{
    public PassPlan $plan;
    public readonly DueVersions $due;
    public readonly SliceSize $size;

    public ?int $startedAt = null;
    /** When the work of a scheduled run was last done. */
    public ?int $scheduledAt = null;
    /** @var list<string> the views that have left changes to a further slice */
    public array $unfinished = [];
    /** @var array<string, int> by view, its changelog's head when the last slice was chosen, unless that was small */
    public array $heads = [];

    /** @var list<string> the postponed views that wait for the next minute */
    public array $blocked = [];
    /** @var list<string> the postponed views that wait for the next run, because they kill PHP */
    public array $excluded = [];
    public bool $lockTimedOut = false;
    /** @var array<string, string> by step that fails the run, its error */
    public array $failed = [];

    public int $slices = 0;
    public int $countedAt = 0;
    /** @var array<string, int> by view, an estimate of its backlog */
    public array $counts = [];
    /** @var array<string, float> by view, the seconds per entity */
    public array $pace = [];

    private function __construct()
    {
        $this->plan = new PassPlan();
        $this->due = new DueVersions();
        $this->size = new SliceSize();
    }

    /** @param array{run?: string} $exported empty in the first pass */
    public static function import(array $exported): self
    {
        if (!isset($exported['run'])) {
            return new self();
        }
        $classes = [self::class, PassPlan::class, DueVersions::class, SliceSize::class];
        return unserialize($exported['run'], ['allowed_classes' => $classes]);
    }

    /** @return array{run: string} */
    public function export(): array
    {
        return ['run' => serialize($this)];
    }

    /** An interrupted pass could not report what it has made due. */
    public function beginRecovery(): void
    {
        $this->plan = $this->plan->asRecovery();
        $this->due->reset();
        $this->heads = [];
    }

    public function advanceTo(PassPlan $next): void
    {
        $this->plan = $next;
        if ($next->revisitsProducts()) {
            $this->heads = [];
        }
    }
}
