<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Collision;

use IndexerCoordinator\Check\TestShop;

/** Holds one side's next rebuild of an index at a point of the test module's Rebuilds plugin. */
final class Pause
{
    private string $file;

    public function __construct(string $side, string $indexer, string $point)
    {
        $this->file = TestShop::WORK . "/$side-$indexer-$point";
        touch("$this->file.armed");
        register_shutdown_function($this->release(...));
    }

    public function isReached(): bool
    {
        return file_exists("$this->file.reached");
    }

    public function release(): void
    {
        @unlink("$this->file.armed");
        @unlink("$this->file.reached");
    }
}
