<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Shop;

use Throwable;

/** Runs a hook or a shortcut into Magento's internals. A patch may break it, and indexing works without it. */
final class Hooks
{
    /** @var array<string, true> */
    private static array $reported = [];

    /**
     * @template T
     * @param callable(): T $hook
     * @return T|null null if it has failed
     */
    public static function attempt(string $name, callable $hook): mixed
    {
        try {
            return $hook();
        } catch (Throwable $error) {
            if (!isset(self::$reported[$name])) {
                self::$reported[$name] = true;
                echo "$name: inactive: {$error->getMessage()}\n";
            }
            return null;
        }
    }
}
