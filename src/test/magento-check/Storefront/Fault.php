<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

/** The faults, by their names in FAULTS. */
enum Fault: string
{
    case None = 'none';
    case Outage = 'outage';
    case OutageWhileTagsWait = 'late-outage';
    case Overload = 'overload';
    case BlockedWrites = 'blocked';
    case Exception = 'exception';
    case Memory = 'memory';
    case KilledPhp = 'kill-php';
    case KilledSearch = 'kill-search';
    case KilledNode = 'kill-node';

    /**
     * Varnish is the stricter test: in the built-in cache, the menu adds the tags of all categories to every page.
     *
     * @return list<string>
     */
    public function defaultCaches(): array
    {
        if ($this === self::Outage) {
            return [PageCache::BUILT_IN, PageCache::VARNISH];
        }
        return [PageCache::VARNISH];
    }
}
