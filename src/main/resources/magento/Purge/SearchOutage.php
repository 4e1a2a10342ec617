<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Purge;

use IndexerCoordinator\Cron\Search\SearchProbe;
use IndexerCoordinator\Cron\Shop\Shop;
use Throwable;

/**
 * Holds purges while search is unavailable, because Magento turns a failed search into an empty listing, and caches it.
 * Only the holder of index_cron's lock writes the record. The nodes report a long outage (SearchProblems.java).
 */
final class SearchOutage
{
    private const FLAG = 'search_outage';
    /** After this many seconds, current prices and stock matter more than the cached listings. */
    private const MAX_HOLD = 600;
    private const LISTING_INTERVAL = 600;

    private ?int $since;
    /** Whether listings may have been cached empty since they were last purged. */
    private bool $listingsDue;
    private int $listingsPurgedAt;
    /** If the engine cannot be queried, only a successful update ends an outage. */
    private bool $hasUpdated = false;

    public function __construct(private Shop $shop)
    {
        $stored = $shop->database->flag(self::FLAG);
        $this->since = $stored['since'] ?? null;
        $this->listingsDue = $stored['listingsDue'] ?? false;
        $this->listingsPurgedAt = $stored['listingsPurgedAt'] ?? 0;
    }

    public function noteFailedUpdate(Throwable $error): void
    {
        if (SearchProbe::isConnectionError($error)) {
            $this->open();
        }
    }

    public function noteSuccessfulUpdate(): void
    {
        $this->hasUpdated = true;
    }

    /** A rebuild has met an outage, which may be over by now. */
    public function noteEarlierOutage(int $time): void
    {
        if ($time >= $this->listingsPurgedAt) {
            $this->listingsDue = true;
            $this->save();
        }
    }

    /** Starts or ends an outage. An idle pass sends no query. */
    public function refresh(bool $hasDueTags): void
    {
        $needsAnswer = $hasDueTags || $this->isOpen() || $this->areListingsDue();
        if (!$needsAnswer) {
            return;
        }
        $isAvailable = $this->isAvailable();
        if ($isAvailable && $this->isOpen()) {
            $this->since = null;
            $this->save();
            echo "search: available again\n";
            $this->reportDelayedListings();
        } elseif (!$isAvailable) {
            $this->open();
        }
    }

    private function reportDelayedListings(): void
    {
        $seconds = self::LISTING_INTERVAL - $this->secondsSince($this->listingsPurgedAt);
        if ($seconds > 0) {
            echo "search: listings may stay cached empty for $seconds s, because all were purged recently\n";
        }
    }

    private function open(): void
    {
        if (!$this->isOpen()) {
            $this->since = $this->shop->now();
            $this->listingsDue = true;
            $this->save();
        }
    }

    /** Queries the engine, and stores nothing. */
    public function isAvailable(): bool
    {
        return (new SearchProbe($this->shop))->isAvailable() ?? ($this->hasUpdated || !$this->isOpen());
    }

    public function isOpen(): bool
    {
        return $this->since !== null;
    }

    public function holdsPurges(): bool
    {
        return $this->isOpen() && $this->secondsSince($this->since) < self::MAX_HOLD;
    }

    /** Prints an error and returns true if the outage has outlasted the hold. */
    public function reportOverdue(): bool
    {
        if (!$this->isOpen() || $this->holdsPurges()) {
            return false;
        }
        $minutes = intdiv($this->secondsSince($this->since), 60);
        echo "search: error: unavailable for $minutes min, so purged listings are empty; check the search engine\n";
        return true;
    }

    /**
     * Behind Varnish, "cat_c" does not reach an empty listing. Search results have the tag of a root category.
     *
     * @return list<string> the tags of all listings, if they are to be purged now
     */
    public function dueListings(): array
    {
        if (!$this->areListingsDue()) {
            return [];
        }
        $categories = $this->shop->database->ids('SELECT entity_id FROM {catalog_category_entity}');
        return array_map(fn (int $id): string => "cat_c_p_$id", $categories);
    }

    public function markListingsPurged(): void
    {
        $this->listingsDue = false;
        $this->listingsPurgedAt = $this->shop->now();
        $this->save();
        echo "search: purged all listings after the outage\n";
    }

    private function areListingsDue(): bool
    {
        if (!$this->listingsDue || $this->isOpen()) {
            return false;
        }
        return $this->secondsSince($this->listingsPurgedAt) >= self::LISTING_INTERVAL;
    }

    /** The time may come from a server whose clock is ahead. */
    private function secondsSince(int $time): int
    {
        return abs($this->shop->now() - $time);
    }

    private function save(): void
    {
        $this->shop->database->setFlag(self::FLAG, [
            'since' => $this->since,
            'listingsDue' => $this->listingsDue,
            'listingsPurgedAt' => $this->listingsPurgedAt,
        ]);
    }
}
