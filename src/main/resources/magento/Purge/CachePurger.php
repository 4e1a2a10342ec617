<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Purge;

use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Framework\Indexer\CacheContext;
use Magento\Indexer\Model\Indexer\DeferredCacheCleaner;
use Magento\Indexer\Model\Indexer\DeferredCacheContext;

/** Collects the cache tags that indexers register, and purges them through Magento. */
final class CachePurger
{
    /** Every cached page that shows a product has this tag, as well as that of the product. */
    public const ALL_PRODUCTS = 'cat_p';
    private const CATEGORY = '/^cat_c(_|$)/';
    private const ONE_PRODUCT = '/^cat_p_\d+$/';
    /** Keeps a record far below the 16 MB of its column. */
    private const MAX_STORED_TAGS = 100000;

    private CacheContext $context;
    private DeferredCacheContext $deferred;
    private DeferredCacheCleaner $cleaner;

    public function __construct(Shop $shop)
    {
        $this->context = $shop->objects->get(CacheContext::class);
        $this->deferred = $shop->objects->get(DeferredCacheContext::class);
        $this->cleaner = $shop->objects->get(DeferredCacheCleaner::class);
    }

    /** Holds purges back until take() or purge() is called. */
    public function defer(): void
    {
        $this->deferred->start();
    }

    /** @return list<string> the tags that await a purge, which Magento then no longer purges by itself */
    public function take(): array
    {
        // Magento counts starts and commits. An exception skips commits, after which it would never purge again.
        while ($this->deferred->isActive()) {
            $this->deferred->commit();
        }
        $tags = array_values($this->context->getIdentities());
        $this->context->flush();
        return $tags;
    }

    /** @param array<string> $tags purged in addition to the tags that Magento has registered */
    public function purge(array $tags = []): void
    {
        $tags = array_values(array_unique([...$this->take(), ...$tags]));
        if (in_array(self::ALL_PRODUCTS, $tags, true)) {
            $tags = array_values(preg_grep(self::ONE_PRODUCT, $tags, PREG_GREP_INVERT));
        }
        if ($tags) {
            $this->cleaner->start();
            $this->context->registerTags($tags);
            $this->cleaner->flush();
        }
    }

    /**
     * @param array<string> $tags
     * @return list<string>
     */
    public static function categoriesAmong(array $tags): array
    {
        return array_values(preg_grep(self::CATEGORY, $tags));
    }

    /**
     * @param list<string> $tags
     * @return list<string> tags that purge at least the same pages, and fit into a record
     */
    public static function compact(array $tags): array
    {
        $tags = array_unique($tags);
        if (count($tags) > self::MAX_STORED_TAGS) {
            $tags = array_unique(preg_replace(self::ONE_PRODUCT, self::ALL_PRODUCTS, $tags));
        }
        return array_values($tags);
    }
}
