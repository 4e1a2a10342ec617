<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

/** Prints the results of trials, and judges those of the nodes. */
final class Report
{
    /** @var array<string, array<string, PageHistory>> by trial and page name */
    private array $underCron = [];
    private int $failures = 0;

    /** @param array<string, PageHistory> $pages */
    public function addCron(string $trial, array $pages): void
    {
        self::summarize($pages);
        $this->underCron[$trial] = $pages;
    }

    /** @param array<string, PageHistory> $pages */
    public function addNodes(string $trial, array $pages): void
    {
        self::summarize($pages);
        foreach ($pages as $name => $page) {
            $cron = $this->underCron[$trial][$name];
            if ($page->isWorseThan($cron)) {
                $this->fail("WORSE THAN CRON: $name", ['nodes' => self::during($page), 'cron' => self::during($cron)]);
            }
            if ($page->isStale()) {
                $this->fail("STALE: $name", ['cached' => $page->afterwards, 'uncached' => $page->uncached]);
            }
            if ($page->hasWrongIndex()) {
                $this->fail("WRONG INDEX: $name", ['uncached' => $page->uncached, 'expected' => $page->expected]);
            }
        }
    }

    public function hasPassed(): bool
    {
        return $this->failures === 0;
    }

    /** @param array<string, PageHistory> $pages */
    private static function summarize(array $pages): void
    {
        $groups = [
            'empty during the fault' => fn (PageHistory $page): bool => $page->wasEmptyDuringFault,
            'stale afterwards' => fn (PageHistory $page): bool => $page->isStale(),
            'wrong even without the cache' => fn (PageHistory $page): bool => $page->hasWrongIndex(),
            'never purged by Magento' => fn (PageHistory $page): bool => $page->isExcused(),
        ];
        $current = array_filter($pages, fn (PageHistory $page): bool => !$page->wasOutdated());
        printf("  %2d of %d pages up to date at the end of the fault\n", count($current), count($pages));
        foreach ($groups as $title => $belongs) {
            $names = array_keys(array_filter($pages, $belongs));
            printf("  %2d %s", count($names), $title);
            if ($names) {
                echo ': ', implode('; ', $names);
            }
            echo "\n";
        }
    }

    private static function during(PageHistory $page): string
    {
        if ($page->wasEmpty && !$page->atEndOfFault->isEmpty()) {
            return "no products at times, otherwise $page->atEndOfFault";
        }
        return (string) $page->atEndOfFault;
    }

    /** @param array<string, Content|string> $contents */
    private function fail(string $title, array $contents): void
    {
        $this->failures++;
        echo "  $title\n";
        foreach ($contents as $label => $content) {
            printf("    %-9s %s\n", "$label:", $content);
        }
    }
}
