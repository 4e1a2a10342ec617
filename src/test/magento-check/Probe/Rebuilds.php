<?php

declare(strict_types=1);

namespace IndexerCoordinator\Probe;

use Magento\Framework\Indexer\StateInterface;
use Magento\Indexer\Model\ProcessManager;

/** Logs full rebuilds to var/probe/rebuilds, and pauses one for each file var/probe/SIDE-INDEXER-POINT.armed. */
class Rebuilds
{
    /** The indexer that this process has last marked as working. */
    private static string $indexer = '';
    private static bool $isBuilding = false;

    /** This is where Magento waits for the application lock. */
    public function beforeSetStatus(StateInterface $state, mixed $status): void
    {
        if ($status === StateInterface::STATUS_WORKING && !self::$isBuilding) {
            self::$indexer = $state->getIndexerId();
            self::log('claim');
        }
    }

    public function aroundExecuteFull(object $action, callable $proceed): mixed
    {
        if (self::$isBuilding) {
            return $proceed();
        }
        self::$isBuilding = true;
        self::log('begin');
        try {
            self::pause('start');
            $result = $proceed();
            self::pause('built');
            return $result;
        } finally {
            self::$isBuilding = false;
            self::log('end');
        }
    }

    /** The price indexer has emptied its replica table, and is about to fill it. */
    public function beforeExecute(object $subject): void
    {
        if ($subject instanceof ProcessManager) {
            self::pause('fill');
        }
    }

    public function beforeSwitchTable(): void
    {
        self::pause('publish');
    }

    private static function pause(string $point): void
    {
        $file = sprintf('%s/var/probe/%s-%s-%s', BP, self::side(), self::$indexer, $point);
        if (!self::$isBuilding || !file_exists("$file.armed")) {
            return;
        }
        rename("$file.armed", "$file.reached");
        while (file_exists("$file.reached")) {
            usleep(50000);
        }
    }

    private static function log(string $event): void
    {
        $line = sprintf("%.3f %s %s %s %d\n", microtime(true), self::side(), $event, self::$indexer, getmypid());
        file_put_contents(BP . '/var/probe/rebuilds', $line, FILE_APPEND);
    }

    private static function side(): string
    {
        return getenv('PROBE_SIDE') ?: 'scheduled';
    }
}
