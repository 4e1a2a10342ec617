<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

/** Visits the pages before, during and after one fault, on one side. */
final class Trial
{
    /** Cron skips a view that has killed PHP, so its second run gets further than its first. */
    private const RUNS_DURING_FAULT = 2;

    /** @param array<string, PageHistory> $histories by page name; the trial fills them */
    public function __construct(private PageCache $cache, private Indexing $side, private array $histories)
    {
    }

    /** Returns the evidence of the fault. */
    public function run(FaultInjector $injector, Fault $fault, callable $change): string
    {
        $this->warm();
        $evidence = $injector->inject($fault, $this->side, $change, $this->warm(...), $this->observeFault(...));
        $this->side->settle($this->browse(...));
        foreach ($this->histories as $history) {
            $history->afterwards = $this->cache->visit($history->page);
        }
        foreach ($this->histories as $history) {
            $history->uncached = $this->cache->render($history->page);
        }
        return $evidence;
    }

    private function warm(): void
    {
        foreach ($this->histories as $history) {
            if (!$history->page->isCold) {
                $content = $this->cache->warm($history->page);
                $history->beforeChange ??= $content;
            }
        }
    }

    private function observeFault(): void
    {
        for ($run = 0; $run < self::RUNS_DURING_FAULT; $run++) {
            $this->side->runScheduled($this->browse(...));
            foreach ($this->histories as $history) {
                $history->atEndOfFault = $this->visit($history);
                $history->wasEmptyDuringFault = $history->wasEmpty;
            }
        }
    }

    /** Customers cache a purged page again at once, whatever the state of the indexes. */
    private function browse(): void
    {
        array_map($this->visit(...), $this->histories);
        usleep(500000);
    }

    private function visit(PageHistory $history): Content
    {
        $content = $this->cache->visit($history->page);
        if ($content->isEmpty()) {
            $history->wasEmpty = true;
        }
        return $content;
    }
}
