<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\View;

use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\ApplicationLocks;
use IndexerCoordinator\Cron\Shop\Shop;

/**
 * The views whose application lock another process holds, as the session of a vanished server does for hours. Magento
 * would wait for such a lock without a limit. The nodes report these views (LockProblems.java).
 */
final class LockedViews
{
    private const FLAG = 'locked_views';

    private ApplicationLocks $locks;
    /** @var array<string, int> by view, when its lock was first found held */
    private array $since;

    public function __construct(private Shop $shop, Views $views)
    {
        $this->locks = new ApplicationLocks($shop);
        $this->since = $shop->database->flag(self::FLAG);
        $this->save(array_intersect_key($this->since, $views->queues));
    }

    public function refresh(string $view): void
    {
        if ($this->locks->isHeld(ApplicationLocks::VIEW . $view)) {
            $this->save($this->since + [$view => $this->shop->now()]);
        } else {
            $this->save(array_diff_key($this->since, [$view => true]));
        }
    }

    public function has(string $view): bool
    {
        return isset($this->since[$view]);
    }

    /** @param array<string, int> $since */
    private function save(array $since): void
    {
        if ($since !== $this->since) {
            $this->shop->database->setFlag(self::FLAG, $since);
            $this->since = $since;
        }
    }
}
