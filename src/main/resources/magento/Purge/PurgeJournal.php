<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Purge;

use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Shop;

/**
 * A write-ahead record of the view being updated and of the tags not yet purged. Magento keeps tags in memory only,
 * so without this record a killed process would leave stale pages behind. It also lets a pass purge only once, and
 * lets category tags wait for a later one.
 */
final class PurgeJournal
{
    private const FLAG = 'purge';
    /** Keeps the record far below the column's 16 MB. */
    private const MAX_TAGS = 100000;
    private const CATEGORY_TAG = '/^cat_c(_|$)/';
    private const CATEGORY_INTERVAL = 60;
    private const TABLE_ID_LENGTH = 23;

    /** @var array{view?: string, version?: int, tables?: list<string>, slice?: list<int>} as begin() has left it */
    private array $previous;
    /** @var list<string> */
    private array $tags;
    private int $categoriesPurgedAt;
    private CachePurger $purger;

    public function __construct(private Shop $shop)
    {
        $this->purger = new CachePurger($shop);
        $this->previous = $stored = $shop->database->flag(self::FLAG);
        $this->tags = $stored['tags'] ?? [];
        $this->categoriesPurgedAt = $stored['categoriesPurgedAt'] ?? 0;
    }

    /** The view whose update an earlier pass has left unfinished. */
    public function interruptedView(): ?string
    {
        return $this->previous['view'] ?? null;
    }

    /**
     * Returns whether an update was interrupted. Its view repeats the update, and thereby registers its tags again.
     *
     * @param callable(ViewQueue, int, list<int>|null): void $requeue receives the update's view, version and slice
     */
    public function recover(Views $views, callable $requeue): bool
    {
        if (!isset($this->previous['view'])) {
            return false;
        }
        ['view' => $view, 'version' => $version, 'slice' => $slice] = $this->previous + ['slice' => null];
        echo "$view: resuming an interrupted update\n";
        $predicted = [];
        $queue = $views->queues[$view] ?? null;
        if ($queue?->log->exists()) {
            // The update may have included changes that arrived after its tags were predicted.
            $predicted = (new PredictedTags($this->shop->database))->of($queue, $version, $slice);
            $queue->repeatAfter($version);
            $requeue($queue, $version, $slice);
        }
        foreach (array_diff($this->walkerTables($view), $this->previous['tables'] ?? []) as $table) {
            $this->shop->dropLeftover($view, $table);
        }
        $this->shop->resetView($view);
        $this->end($predicted);
        return true;
    }

    /**
     * @param list<int>|null $slice the entities of the update, unless it takes all pending ones
     * @param list<string> $predicted tags to purge if the update is interrupted
     */
    public function begin(string $view, int $version, ?array $slice, array $predicted): void
    {
        $update = ['view' => $view, 'version' => $version, 'tables' => $this->walkerTables($view)];
        $this->save([...$this->tags, ...$predicted], $update + array_filter(['slice' => $slice]));
        $this->purger->defer();
    }

    /** @param list<string> $predicted for a failed update; purged along with the tags that Magento registered */
    public function end(array $predicted = []): void
    {
        $this->tags = array_values(array_unique([...$this->tags, ...$this->purger->take(), ...$predicted]));
        $this->save($this->tags);
    }

    /**
     * Call this only once in a process: a page cache may ignore a tag that the same process has sent before.
     *
     * @param bool $withCategories whether to purge category tags even if that was done within the last minute
     * @param bool $repeats whether the next pass purges the tags again, because a view has yet to write their products
     */
    public function purge(bool $withCategories = false, bool $repeats = false): void
    {
        // The timestamp may come from a server whose clock is ahead.
        $areDue = $withCategories || abs($this->shop->now() - $this->categoriesPurgedAt) >= self::CATEGORY_INTERVAL;
        $categories = array_values(preg_grep(self::CATEGORY_TAG, $this->tags));
        $held = $areDue ? [] : $categories;
        $this->purger->purge(array_diff($this->tags, $held));
        if ($areDue && $categories) {
            $this->categoriesPurgedAt = $this->shop->now();
        }
        if ($held !== $this->tags) {
            $this->save($repeats ? $this->tags : $held);
        }
    }

    /** @return list<string> the ordinary tables that Magento's newer walker creates, and that a kill leaves behind */
    private function walkerTables(string $view): array
    {
        // Whether Magento abbreviates a name depends on its full length.
        $sample = $this->shop->database->tableName("{$view}_cl__tmp" . str_repeat('0', self::TABLE_ID_LENGTH));
        return $this->shop->database->tablesStartingWith(substr($sample, 0, -self::TABLE_ID_LENGTH));
    }

    /**
     * @param list<string> $tags
     * @param array<string, mixed> $update
     */
    private function save(array $tags, array $update = []): void
    {
        if (count($tags) > self::MAX_TAGS) {
            $tags = array_unique(preg_replace(CachePurger::ONE_PRODUCT, CachePurger::ALL_PRODUCTS, $tags));
        }
        $record = ['tags' => array_values($tags), 'categoriesPurgedAt' => $this->categoriesPurgedAt];
        $this->shop->database->setFlag(self::FLAG, $record + $update);
    }
}
