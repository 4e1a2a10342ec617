<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Slice;

/** The task of one pass, and the choice of the next. This class has no effects. */
final class PassPlan
{
    /**
     * @param int $failures the number of passes in a row in which a view has failed
     * @param list<string> $views the views of a pass for postponed views
     */
    public function __construct(
        public readonly PassKind $kind = PassKind::REGULAR,
        public readonly int $failures = 0,
        public readonly array $views = []
    ) {
    }

    /**
     * Returns null if the run is complete.
     *
     * @param bool $needsRetry whether a view has failed and has an attempt left
     * @param list<string> $resumable the postponed views that may be tried now, and their dependents
     * @param bool $hasBacklog whether a view has left due rows to a further slice
     */
    public function next(bool $needsRetry = false, array $resumable = [], bool $hasBacklog = false): ?self
    {
        if ($this->kind === PassKind::RECOVERY && $this->failures > 0) {
            return new self(PassKind::RETRY, $this->failures);
        }
        if ($this->kind === PassKind::RECOVERY) {
            return new self(PassKind::REGULAR);
        }
        if ($needsRetry && $this->isForPostponedViews()) {
            return new self(PassKind::POSTPONED_RETRY, $this->failures + 1, $this->views);
        }
        if ($needsRetry) {
            return new self(PassKind::RETRY, $this->failures + 1);
        }
        if ($resumable) {
            return new self(PassKind::POSTPONED, views: $resumable);
        }
        if ($hasBacklog) {
            return new self(PassKind::REGULAR);
        }
        return null;
    }

    /** The plan that replaces this one if the previous pass was interrupted. */
    public function asRecovery(): self
    {
        return new self(PassKind::RECOVERY, $this->failures);
    }

    public function isForPostponedViews(): bool
    {
        return $this->kind === PassKind::POSTPONED || $this->kind === PassKind::POSTPONED_RETRY;
    }

    /** Whether this pass may write the same products as the one before it. */
    public function revisitsProducts(): bool
    {
        return $this->kind !== PassKind::REGULAR;
    }

    /** Whether a view that fails in this pass is postponed. */
    public function isFinalAttempt(bool $scheduled): bool
    {
        $attempts = $scheduled ? 3 : 2;
        return $this->failures + 1 >= $attempts;
    }

    /** The seconds to wait before this pass. */
    public function delay(bool $scheduled): int
    {
        return $scheduled && $this->failures > 0 ? 1 : 0;
    }
}
