<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Slice;

/** What a pass of index_cron is for. */
enum PassKind
{
    /** Updates all views that are not postponed, or takes one slice of their backlog. */
    case Regular;
    /** The same, after a view has failed. */
    case Retry;
    /** Updates the postponed views and their dependents. They come last, so that no other view waits for them. */
    case Postponed;
    /** The same, after one of them has failed. */
    case PostponedRetry;
    /** Cleans up after an interrupted pass, and purges. It updates no view, because that view may kill PHP again. */
    case Recovery;
}
