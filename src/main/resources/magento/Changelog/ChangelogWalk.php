<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Changelog;

use Generator;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Framework\Mview\ConfigInterface as ViewConfig;
use Magento\Framework\Mview\View\ChangelogBatchWalker;
use Magento\Framework\Mview\View\ChangelogBatchWalker\IdsContext;
use Magento\Framework\Mview\View\ChangelogBatchWalker\IdsFetcher;
use Magento\Framework\Mview\View\ChangelogBatchWalker\IdsFetcherInterface;
use Magento\Framework\Mview\View\ChangelogBatchWalker\IdsSelectBuilder;
use Magento\Framework\Mview\View\ChangelogBatchWalker\IdsSelectBuilderInterface;
use Magento\Framework\Mview\View\ChangelogBatchWalkerInterface;
use Magento\Framework\Mview\ViewInterface;
use RuntimeException;

/**
 * Hands a view the ids of one update, in place of the default walker of Magento 2.4.7 and newer. That one copies them
 * into a table, which waits for every open transaction that has written to the changelog.
 */
final class ChangelogWalk
{
    /** The update in progress. Static, because Magento creates the walkers. */
    public static ?self $current = null;

    private static bool $isInstalled = false;

    /** @var list<int>|null */
    private ?array $ids = null;
    private bool $complete = false;

    /** @param Slice|null $slice null for all pending changes */
    public function __construct(public readonly ChangelogTable $log, private int $from, private ?Slice $slice)
    {
    }

    /** Views that name a walker of their own are not affected. */
    public static function install(Shop $shop): void
    {
        $original = class_exists(IdsContext::class) ? $shop->objects->create(ChangelogBatchWalker::class) : null;
        if ($original === null || self::isCustomized($original)) {
            return;
        }
        $walker = new class () implements ChangelogBatchWalkerInterface {
            public static object $original;

            /** @return iterable<list<string>> */
            public function walk(mixed $changelog, int $fromVersionId, int $lastVersionId, int $batchSize): iterable
            {
                // An extension may update a view that we have not selected.
                return ChangelogWalk::$current?->log->name === $changelog->getName()
                    ? ChangelogWalk::$current->batches($batchSize)
                    : self::$original->walk($changelog, $fromVersionId, $lastVersionId, $batchSize);
            }
        };
        $walker::$original = $original;
        $shop->objects->configure(['preferences' => [ChangelogBatchWalker::class => $walker::class]]);
        self::$isInstalled = true;
    }

    /** Whether the view gets its ids from this class. */
    public static function serves(Shop $shop, string $view): bool
    {
        return self::$isInstalled && self::walkerOf($shop, $view) === ChangelogBatchWalker::class;
    }

    /** @return list<string> the indexer views whose walker an extension has set, replaced or intercepted */
    public static function viewsOfExtensions(Shop $shop): array
    {
        $views = [];
        foreach (array_unique(array_column($shop->indexers(), 'view_id')) as $view) {
            $class = self::walkerOf($shop, $view);
            // Magento 2.4.6 spells the name differently.
            $customized = strcasecmp($class, ChangelogBatchWalker::class) === 0
                ? self::isCustomized($shop->objects->create($class))
                : $class !== '' && !str_starts_with($class, 'Magento\\');
            if ($customized) {
                $views[] = $view;
            }
        }
        return $views;
    }

    private static function walkerOf(Shop $shop, string $view): string
    {
        return ltrim($shop->objects->get(ViewConfig::class)->getView($view)['walker'] ?? '', '\\');
    }

    /** A plugin shows as a generated subclass. */
    private static function isCustomized(object $walker): bool
    {
        $isPart = fn (mixed $part): bool => $part instanceof IdsSelectBuilderInterface
            || $part instanceof IdsFetcherInterface;
        $classes = array_map('get_class', [$walker, ...array_values(array_filter((array) $walker, $isPart))]);
        $standard = [ChangelogBatchWalker::class, IdsSelectBuilder::class, IdsFetcher::class];
        return (bool) array_udiff($classes, $standard, 'strcasecmp');
    }

    /**
     * Ignores the range that the view asks for, so that it covers every row that is deleted afterwards.
     *
     * @return Generator<list<string>> strings, as Magento's database adapter returns them
     */
    public function batches(int $size): Generator
    {
        $process = getmypid();
        $this->ids ??= $this->slice->entities ?? $this->log->entities($this->from);
        for ($start = 0; !$this->complete && $start < count($this->ids); $start += $size) {
            yield array_map('strval', array_slice($this->ids, $start, $size));
            if (getmypid() !== $process) {
                return; // An indexer has forked, and the parent continues with the next batch.
            }
        }
        $this->complete = true;
    }

    public function wasUsed(): bool
    {
        return $this->ids !== null;
    }

    public function hasIndexedSlice(): bool
    {
        return $this->slice !== null && $this->complete;
    }

    /**
     * Runs the view's update. After a slice, the view's version stays below every row that is not in it.
     *
     * @param callable(): void $update
     */
    public function limitVersion(ViewInterface $view, callable $update): void
    {
        if ($this->slice === null) {
            $update();
            return;
        }
        $state = $view->getState();
        $view->setState(new LimitedState($state, fn (int $stored, int $requested): int => match (true) {
            $this->ids === null => $requested, // The view has read the changelog itself.
            !$this->complete || $stored !== $this->from => $stored, // A rebuild may have moved it.
            default => $this->log->versionAfter($this->from, $this->slice->rows),
        }));
        try {
            $update();
        } finally {
            $view->setState($state);
        }
    }

    /** @return list<int>|null the entities that the view has indexed up to this version; null if it was skipped */
    public function indexed(int $to): ?array
    {
        if ($this->ids !== null && !$this->complete) {
            throw new RuntimeException('The view has stopped before it had indexed all of its changes.');
        }
        if ($to <= $this->from && !$this->hasIndexedSlice()) {
            return null;
        }
        return $this->ids ?? $this->log->entities($this->from, $to);
    }
}
