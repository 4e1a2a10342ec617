<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Purge;

use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Changelog\ViewQueue;
use IndexerCoordinator\Cron\Changelog\WalkerTables;
use IndexerCoordinator\Cron\Shop\Shop;
use IndexerCoordinator\Cron\Slice\Slices;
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
    /** @var list<string> tags that this run has purged, and whose pages no view has affected since */
    private array $fresh = [];
    /** @var list<string> tags of this run that no early purge has included yet */
    private array $unpurged = [];
    private int $categoriesPurgedAt;
    private int $purgedAt;
    private CachePurger $purger;
    private Products $products;
    private WalkerTables $walkerTables;

    /**
     * @param array<string, ViewQueue> $queues in the order of their updates
     * @param bool $scheduled whether this run purges category tags even if that was done within the last minute
     */
    public function __construct(
        private Shop $shop,
        private array $queues,
        private Slices $slices,
        private bool $scheduled
    ) {
        $this->purger = new CachePurger($shop);
        $this->products = new Products($shop->database);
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
     * @param callable(ViewQueue, int, list<int>|null): void $requeue receives the update's view, version and slice
     */
    public function recover(callable $requeue): void
    {
        if ($this->interrupted === null) {
            return;
        }
        ['view' => $view, 'version' => $version, 'slice' => $slice] = (array) $this->interrupted;
        echo "$view: resuming an interrupted update\n";
        $predicted = [];
        $queue = $this->queues[$view] ?? null;
        if ($queue?->log->exists()) {
            // The update may have included changes that arrived after its tags were predicted.
            $predicted = (new PredictedTags($this->shop->database))->of($queue, $version, $slice);
            $queue->repeatAfter($version);
            $requeue($queue, $version, $slice);
        }
        $this->walkerTables->dropExcept($view, $this->interrupted->tables);
        $this->shop->resetView($view);
        $this->abort([...$this->tags, ...$predicted]);
        // The same view may kill this run too, before it reaches close().
        $this->purgeEarly(withCategories: $this->scheduled || $this->categoriesAreDue());
    }

    /**
     * @param list<int>|null $slice the entities of the update, unless it takes all pending ones
     * @param list<string> $predicted tags to purge if the update is interrupted
     */
    public function begin(string $view, int $version, ?array $slice, array $predicted): void
    {
        if ($this->shop->now() - $this->purgedAt > self::SHORT_RUN && $this->unpurged) {
            $this->purgeEarly(held: $this->tagsAwaiting($view));
        }
        $update = new StartedUpdate($view, $version, $this->walkerTables->of($view), $slice);
        $this->save([...$this->tags, ...$predicted], $update);
        $this->purger->defer();
    }

    /**
     * Records the tags of the update that has just ended. A page that was rendered after an early purge may show data
     * from this view's old index, so the products that it has written are purged again.
     *
     * @param list<int> $entities the ids that the view has indexed
     */
    public function commit(string $view, array $entities): void
    {
        $written = $this->fresh ? $this->productTags($view, $entities) : [];
        $purgedAll = in_array(CachePurger::ALL_PRODUCTS, $this->fresh, true);
        // What the other tags stand for is unknown, so close() repeats them.
        $this->fresh = $entities ? preg_grep('/^cat_p(_\d+)?$/', $this->fresh) : $this->fresh;
        $this->add([...$this->purger->take(), ...($purgedAll ? $written : array_intersect($written, $this->fresh))]);
    }

    /**
     * Records the tags of an update that has failed, and may have written any of its products.
     *
     * @param list<string> $predicted purged along with the tags that Magento registered
     */
    public function abort(array $predicted): void
    {
        $this->fresh = [];
        $this->add([...$this->purger->take(), ...$predicted]);
    }

    /**
     * Purges what should not wait for the slow work that follows.
     *
     * @param list<string> $held tags that wait nevertheless
     */
    public function purgeEarly(bool $withCategories = false, array $held = []): void
    {
        $tags = $withCategories ? $this->unpurged : preg_grep(self::CATEGORY_TAG, $this->unpurged, PREG_GREP_INVERT);
        $this->unpurged = array_intersect($tags, $held);
        $tags = array_diff($tags, $held);
        $this->purgedAt = $this->shop->now();
        $this->tolerateFailure(function () use ($tags): void {
            $this->purger->purge($tags);
            $this->fresh = [...$this->fresh, ...$tags];
        });
    }

    /** Purges the products of a slice. Their categories wait for their minute, even in a scheduled run. */
    public function endSlice(): void
    {
        $this->tolerateFailure(fn () => $this->purgePending($this->categoriesAreDue()));
    }

    public function close(): void
    {
        $this->purgePending($this->scheduled || $this->categoriesAreDue());
    }

    private function purgePending(bool $withCategories): void
    {
        $categories = preg_grep(self::CATEGORY_TAG, $this->tags);
        $held = $withCategories ? [] : array_values($categories);
        $this->purgedAt = $this->shop->now();
        $this->purger->purge(array_diff($this->tags, $this->fresh, $held));
        if ($withCategories && $categories) {
            $this->categoriesPurgedAt = $this->shop->now();
        }
        if ($held !== $this->tags) {
            $this->save($held);
        }
        [$this->tags, $this->fresh, $this->unpurged] = [$held, [], []];
    }

    /** A cache that is down must not stop indexing. close() purges again, and fails the run if it cannot. */
    private function tolerateFailure(callable $purge): void
    {
        try {
            $purge();
        } catch (Throwable $error) {
            echo "cannot complete the pending purges yet: {$error->getMessage()}\n";
        }
    }

    /** @param list<string> $tags */
    private function add(array $tags): void
    {
        $this->fresh = array_diff($this->fresh, $tags);
        $this->unpurged = [...$this->unpurged, ...$tags];
        $this->tags = array_values(array_unique([...$this->tags, ...$tags]));
        $this->save($this->tags);
    }

    /** @return list<string> the tags of the products that this view or a later one is going to write */
    private function tagsAwaiting(string $view): array
    {
        $tags = [];
        foreach (array_slice($this->queues, (int) array_search($view, array_keys($this->queues), true)) as $queue) {
            if ($queue->log->exists()) {
                $tags += array_flip($this->productTags($queue->id, $this->slices->upcoming($queue)));
            }
        }
        return $tags ? [CachePurger::ALL_PRODUCTS, ...array_keys($tags)] : [];
    }

    /**
     * The ids of a view that we do not know count as products.
     *
     * @param list<int> $entities
     * @return list<string>
     */
    private function productTags(string $view, array $entities): array
    {
        $products = $this->products->withParents($this->products->of($view, $entities));
        return array_map(fn (int $id): string => "cat_p_$id", $products);
    }

    private function categoriesAreDue(): bool
    {
        // The timestamp may come from a server whose clock is ahead.
        return abs($this->shop->now() - $this->categoriesPurgedAt) >= self::CATEGORY_INTERVAL;
    }

    /** @param list<string> $tags */
    private function save(array $tags, ?StartedUpdate $update = null): void
    {
        (new PurgeRecord($tags, $this->categoriesPurgedAt, $update))->save($this->shop->database);
    }
}
