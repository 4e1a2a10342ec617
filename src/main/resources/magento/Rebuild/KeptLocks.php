<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Framework\Lock\LockManagerInterface;

/**
 * Magento's lock manager in a rebuild pass. Magento locks or unlocks an indexer whenever it sets its status, which must
 * not affect the locks that the pass keeps. The state is static because Magento creates the instance.
 */
final class KeptLocks implements LockManagerInterface
{
    private static LockManagerInterface $provider;
    /** @var array<string, true> */
    private static array $kept = [];

    /** Call this before an indexer's state is loaded, because that object keeps its lock manager. */
    public static function install(Shop $shop, LockManagerInterface $provider): void
    {
        self::$provider = $provider;
        $shop->objects->configure(['preferences' => [LockManagerInterface::class => self::class]]);
    }

    /** Takes a lock without waiting. */
    public static function keep(string $name): bool
    {
        if (!self::$provider->lock($name, 0)) {
            return false;
        }
        self::$kept[$name] = true;
        return true;
    }

    public static function releaseAll(): void
    {
        foreach (array_keys(self::$kept) as $name) {
            unset(self::$kept[$name]);
            self::$provider->unlock($name);
        }
    }

    public function lock(string $name, int $timeout = -1): bool
    {
        return isset(self::$kept[$name]) || self::$provider->lock($name, $timeout);
    }

    public function unlock(string $name): bool
    {
        return isset(self::$kept[$name]) || self::$provider->unlock($name);
    }

    public function isLocked(string $name): bool
    {
        return self::$provider->isLocked($name);
    }
}
