<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Slice;

/** What a pass of index_cron is for. */
enum PassKind
{
    /** Updates all views that are not postponed, or takes one slice of their backlog. */
    case REGULAR;
    /** The same, after a view has failed. */
    case RETRY;
    /** Updates the postponed views and their dependents. They come last, so that no other view waits for them. */
    case POSTPONED;
    /** The same, after one of them has failed. */
    case POSTPONED_RETRY;
    /** Cleans up after an interrupted pass, and purges. It updates no view, because that view may kill PHP again. */
    case RECOVERY;
}
