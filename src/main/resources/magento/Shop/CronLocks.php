<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Shop;

use Magento\Framework\App\DeploymentConfig;
use Magento\Framework\Lock\LockManagerInterface;

/** The locks under which Magento's cron runs the jobs of the index group, in case a crontab still has that group. */
final class CronLocks
{
    private const MAX_WAIT_SECONDS = 10;
    private const POLL_MICROSECONDS = 100000;

    private LockManagerInterface $locks;
    /** @var array<string, bool> */
    private array $excluded = [];

    public function __construct(private Shop $shop)
    {
        $this->locks = $shop->objects->get(LockManagerInterface::class);
    }

    public static function nameOf(string $job): string
    {
        return 'CRON_' . md5("index_$job");
    }

    /** Keeps cron from starting a job until this process exits. Returns false if cron is still running it. */
    public function exclude(string $job): bool
    {
        // A lock in the cache outlives a killed process, and would stop all indexing.
        if ($this->shop->objects->get(DeploymentConfig::class)->get('lock/provider', 'db') === 'cache') {
            return true;
        }
        return $this->excluded[$job] ??= Hooks::attempt("cron's lock", fn (): bool => $this->await($job)) ?? true;
    }

    /**
     * Unrelated groups rebuild in parallel, so one pass holds cron's lock for all of them. A second lock shows that
     * the holder is a pass. If that pass ends first, the application locks keep cron out of the other groups.
     */
    private function await(string $job): bool
    {
        $heldByPass = self::nameOf("{$job}_held_by_coordinator");
        $deadline = microtime(true) + self::MAX_WAIT_SECONDS;
        while (!$this->locks->lock(self::nameOf($job), 0)) {
            if ($this->locks->isLocked($heldByPass)) {
                return true;
            }
            if (microtime(true) >= $deadline) {
                return false;
            }
            usleep(self::POLL_MICROSECONDS);
        }
        $this->locks->lock($heldByPass, 1);
        return true;
    }
}
