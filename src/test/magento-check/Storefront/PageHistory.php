<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

/** What one page has shown in one trial. */
final class PageHistory
{
    public Content $beforeChange;
    public bool $wasEmptyDuringFault = false;
    /** During the fault or the recovery. */
    public bool $wasEmpty = false;
    public Content $atEndOfFault;
    /** Through the cache, once no purge was pending. */
    public Content $afterwards;
    /** Without the cache, at the same time. */
    public Content $uncached;

    /** @param Content $expected an uncached render after the same changes without a fault */
    public function __construct(public readonly Page $page, public readonly Content $expected)
    {
    }

    public function wasOutdated(): bool
    {
        return !$this->atEndOfFault->equals($this->expected);
    }

    public function isWorseThan(self $cron): bool
    {
        if ($this->wasEmpty && !$cron->wasEmptyDuringFault) {
            return true;
        }
        return $this->wasOutdated() && !$cron->wasOutdated();
    }

    /** A page that Magento never purges may keep its old content, but no other wrong content. */
    public function isExcused(): bool
    {
        return $this->page->isNeverPurged && $this->afterwards->equals($this->beforeChange);
    }

    public function isStale(): bool
    {
        return !$this->afterwards->equals($this->uncached) && !$this->isExcused();
    }

    /** A lost change would otherwise pass, because the cached and uncached pages agree. */
    public function hasWrongIndex(): bool
    {
        return !$this->uncached->equals($this->expected);
    }
}
