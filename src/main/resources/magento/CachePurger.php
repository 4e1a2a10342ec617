<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use Magento\Framework\Indexer\CacheContext;
use Magento\Indexer\Model\Indexer\DeferredCacheCleaner;
use Magento\Indexer\Model\Indexer\DeferredCacheContext;

/** Collects the cache tags that indexers register, and purges them through Magento. */
final class CachePurger
{
    private CacheContext $context;
    private DeferredCacheContext $deferred;
    private DeferredCacheCleaner $cleaner;

    public function __construct(Shop $shop)
    {
        $this->context = $shop->objects->get(CacheContext::class);
        $this->deferred = $shop->objects->get(DeferredCacheContext::class);
        $this->cleaner = $shop->objects->get(DeferredCacheCleaner::class);
    }

    /** Holds purges back until collect() or purge() is called. */
    public function defer(): void
    {
        $this->deferred->start();
    }

    /** @return list<string> the tags that await a purge */
    public function collect(): array
    {
        // Magento counts starts and commits. An exception skips commits, after which it would never purge again.
        while ($this->deferred->isActive()) {
            $this->deferred->commit();
        }
        return array_values($this->context->getIdentities());
    }

    /** @param array<string> $tags purged in addition to the collected tags */
    public function purge(array $tags = []): void
    {
        $collected = $this->collect();
        if ($collected || $tags) {
            $this->cleaner->start();
            $this->context->registerTags(array_values(array_diff($tags, $collected)));
            $this->cleaner->flush();
        }
    }
}
