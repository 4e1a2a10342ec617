<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\View;

use IndexerCoordinator\Cron\Shop\Pass;

/** What the node knows about a pass that has died (PassDeath.java). */
final class Crash
{
    /**
     * @param string $error empty if no pass has died
     * @param string $view empty if the node does not know it, or if the last run may already have counted the death
     * @param bool $isInThisRun false if it has happened in the last run
     */
    private function __construct(
        public readonly string $error,
        public readonly string $view,
        public readonly bool $isInThisRun
    ) {
    }

    /** @param list<string> $arguments */
    public static function fromArguments(array $arguments): self
    {
        $error = base64_decode(Pass::option('died'));
        return new self($error, Pass::option('died-in'), in_array('--after-crash', $arguments, true));
    }
}
