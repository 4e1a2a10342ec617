<?php

declare(strict_types=1);

namespace IndexerCoordinator\Probe;

/** Shows whether plugins on the view processor run. */
class ProcessorPlugin
{
    public static bool $called = false;

    public function beforeUpdate(): void
    {
        self::$called = true;
    }
}
