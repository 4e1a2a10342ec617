<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Purge;

use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\WalkerTables;
use IndexerCoordinator\Cron\Shop\Shop;
use IndexerCoordinator\Cron\View\ViewDependencies;
use Throwable;

/**
 * A write-ahead record of the view being updated and of the tags not yet purged. Magento keeps tags in memory only,
 * so without this record a killed process would leave stale pages behind. It also lets a short run purge only once,
 * and lets category tags wait for a later run.
 */
final class PurgeJournal
{
    private const CATEGORY_TAG = '/^cat_c(_|$)/';
    private const CATEGORY_INTERVAL = 60;
    /** A run that takes longer than this many seconds also purges between views. */
    private const SHORT_RUN = 10;

    private ?StartedUpdate $interrupted;
    /** @var list<string> */
    private array $tags;
    /** @var list<string> tags that were purged after the most recent index write */
    private array $fresh = [];
    /** @var list<string> tags that were registered after this run's most recent purge */
    private array $unpurged = [];
    private int $categoriesPurgedAt;
    private int $purgedAt;
    private WalkerTables $walkerTables;

    /** @param bool $scheduled whether this run purges category tags even if that was done within the last minute */
    public function __construct(private Shop $shop, private CachePurger $purger, private bool $scheduled)
    {
        $previous = PurgeRecord::load($shop->database);
        $this->interrupted = $previous->update;
        $this->tags = $previous->tags;
        $this->categoriesPurgedAt = $previous->categoriesPurgedAt;
        $this->purgedAt = $shop->now();
        $this->walkerTables = new WalkerTables($shop);
    }

    /**
     * Takes over from an interrupted run. Its view repeats the update, and thereby registers its tags again.
     *
     * @param array<string, ViewQueue> $queues
     */
    public function recover(array $queues, ViewDependencies $dependencies): void
    {
        if ($this->interrupted === null) {
            return;
        }
        [$view, $version] = [$this->interrupted->view, $this->interrupted->version];
        echo "$view: resuming an interrupted update\n";
        $predicted = [];
        if (isset($queues[$view]) && $queues[$view]->log->exists()) {
            // The update may have included changes that arrived after its tags were predicted.
            $predicted = (new PredictedTags($this->shop->database))->of($queues[$view], $version);
            $queues[$view]->repeatAfter($version);
            $dependencies->interrupted($queues[$view], $version);
        }
        $this->walkerTables->dropExcept($view, $this->interrupted->tables);
        $this->shop->resetView($view);
        $this->commit([...$this->tags, ...$predicted]);
        // The same view may kill this run too, before it reaches close().
        $this->purgeEarly(withCategories: $this->categoriesAreDue());
    }

    /** @param list<string> $predicted tags to purge if the update is interrupted */
    public function begin(string $view, int $version, array $predicted): void
    {
        if ($this->shop->now() - $this->purgedAt > self::SHORT_RUN) {
            $this->purgeEarly();
        }
        $update = new StartedUpdate($view, $version, $this->walkerTables->of($view));
        $this->save([...$this->tags, ...$predicted], $update);
        $this->purger->defer();
    }

    /**
     * Records the tags of the update that has just ended.
     *
     * @param list<string> $additional purged along with the tags that Magento registered
     */
    public function commit(array $additional): void
    {
        $registered = [...$this->purger->take(), ...$additional];
        $this->fresh = [];
        $this->unpurged = [...$this->unpurged, ...$registered];
        $this->tags = array_values(array_unique([...$this->tags, ...$registered]));
        $this->save($this->tags);
    }

    /** Purges what should not wait for the slow work that follows. */
    public function purgeEarly(bool $withCategories = false): void
    {
        $tags = $withCategories ? $this->unpurged : preg_grep(self::CATEGORY_TAG, $this->unpurged, PREG_GREP_INVERT);
        $this->unpurged = [];
        $this->purgedAt = $this->shop->now();
        try {
            $this->purger->purge($tags);
            $this->fresh = [...$this->fresh, ...$tags];
        } catch (Throwable $error) {
            // A cache that is down must not stop indexing. close() purges again, and fails the run if it cannot.
            echo "cannot complete the pending purges yet: {$error->getMessage()}\n";
        }
    }

    /** Also repeats early purges: a page rendered between two views may show data from the later view's old index. */
    public function close(): void
    {
        $categories = preg_grep(self::CATEGORY_TAG, $this->tags);
        $due = $this->categoriesAreDue();
        $held = $due ? [] : array_values($categories);
        $this->purger->purge(array_diff($this->tags, $this->fresh, $held));
        if ($due && $categories) {
            $this->categoriesPurgedAt = $this->shop->now();
        }
        if ($held !== $this->tags) {
            $this->save($held);
        }
    }

    private function categoriesAreDue(): bool
    {
        // The timestamp may come from a server whose clock is ahead.
        return $this->scheduled || abs($this->shop->now() - $this->categoriesPurgedAt) >= self::CATEGORY_INTERVAL;
    }

    /** @param list<string> $tags */
    private function save(array $tags, ?StartedUpdate $update = null): void
    {
        (new PurgeRecord($tags, $this->categoriesPurgedAt, $update))->save($this->shop->database);
    }
}
