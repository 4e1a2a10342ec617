<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\SearchEngine;
use IndexerCoordinator\Check\TestShop;
use RuntimeException;

/** Causes faults, and proves that they have happened. */
final class FaultInjector
{
    private const LOG = TestShop::WORK . '/injected';

    private SearchEngine $search;
    private SearchRelay $relay;

    /** @param Page $listing has products unless search is down */
    public function __construct(TestShop $shop, private PageCache $cache, private Page $listing)
    {
        $this->search = new SearchEngine($shop);
        $this->relay = new SearchRelay($shop, $this->search);
        // An interrupted check must leave a shop that can index.
        register_shutdown_function($this->search->overload(...), false);
        register_shutdown_function($this->search->block(...), false);
        register_shutdown_function(self::removeLastingFaults(...));
    }

    /** Lets the shop reach search directly again. */
    public function close(): void
    {
        $this->relay->close();
    }

    /**
     * Returns the evidence of the fault, after the fault has ended.
     *
     * @param callable(): void $change changes the catalog
     * @param callable(): void $warm caches the pages that have been purged
     * @param callable(): void $observe the fault lasts until this returns
     */
    public function inject(Fault $fault, Indexing $side, callable $change, callable $warm, callable $observe): string
    {
        file_put_contents(self::LOG, '');
        $work = function () use ($change, $observe): void {
            $change();
            $observe();
        };
        switch ($fault) {
            case Fault::None:
                $work();
                return 'no fault';
            case Fault::Outage:
                $this->relay->stop();
                return $this->finishOutage($work);
            case Fault::OutageWhileTagsWait:
                $side->whileCategoriesWait($change, function () use ($warm): void {
                    $warm();
                    $this->relay->stop();
                });
                return $this->finishOutage($observe);
            case Fault::Overload:
                return $this->overload($work);
            case Fault::BlockedWrites:
                return $this->blockWrites($work);
            case Fault::Exception:
                return self::breakView('inventory.always.throw', 'inventory.always.throw', $work);
            case Fault::Memory:
                // This view comes before prices and search, which do not read it.
                return self::breakView('attributes.always.memory', 'Allowed memory size', $work);
            case Fault::KilledPhp:
                return self::breakView('price.kill', 'price.kill', $work);
            case Fault::KilledSearch:
                // The repeated update finds identical documents.
                return self::breakView('search.kill', 'search.kill', $work);
            case Fault::KilledNode:
                $side->killAfterPrices($change);
                $observe();
                return 'killed after ' . self::findInLog('price.hang');
        }
    }

    private function finishOutage(callable $work): string
    {
        $started = time();
        $work();
        $content = $this->cache->render($this->listing);
        if (!$content->isEmpty()) {
            throw new RuntimeException('The shop could still search during the outage.');
        }
        $this->relay->start();
        return sprintf('search was down for %d s, and an uncached listing had %s', time() - $started, $content);
    }

    private function overload(callable $work): string
    {
        $this->search->overload(true);
        $work();
        $status = $this->search->statusOfSearch();
        $content = $this->cache->render($this->listing);
        $evidence = "search answered $status, and an uncached listing had $content";
        if ($status !== 429 || !$content->isEmpty()) {
            throw new RuntimeException("The overload did not happen: $evidence.");
        }
        $this->search->overload(false);
        return $evidence;
    }

    private function blockWrites(callable $work): string
    {
        $this->search->block(true);
        $writes = $this->search->writes();
        file_put_contents(TestShop::WORK . '/counts', '');
        $work();
        $updates = substr_count(file_get_contents(TestShop::WORK . '/counts'), 'CatalogSearch');
        if ($updates === 0 || $this->search->writes() !== $writes) {
            throw new RuntimeException('Search writes were not attempted, or not blocked until the end of the fault.');
        }
        $this->search->block(false);
        return "search updates: $updates, documents written: 0";
    }

    private static function breakView(string $file, string $evidence, callable $work): string
    {
        touch(TestShop::WORK . "/$file");
        $work();
        self::removeLastingFaults();
        return self::findInLog($evidence);
    }

    private static function findInLog(string $evidence): string
    {
        $count = substr_count(file_get_contents(self::LOG), $evidence);
        if ($count === 0) {
            throw new RuntimeException("The fault did not happen: \"$evidence\" is not in " . self::LOG);
        }
        return "$count x \"$evidence\"";
    }

    private static function removeLastingFaults(): void
    {
        array_map('unlink', glob(TestShop::WORK . '/*.always.*'));
    }
}
