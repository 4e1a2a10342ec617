<?php

declare(strict_types=1);

namespace IndexerCoordinator\Probe;

/** Logs the class of each view action and its number of ids to var/probe/counts. */
class Counts
{
    public function beforeExecute(object $action, mixed $ids = null): void
    {
        $line = sprintf("%s %d\n", get_parent_class($action), is_array($ids) ? count($ids) : 1);
        file_put_contents(BP . '/var/probe/counts', $line, FILE_APPEND);
    }
}
