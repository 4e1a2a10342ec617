<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

/** Magento's database lock provider. The setting "lock-prefix" replaces the database's name. */
final class Locks implements AnyInterface
{
    public function __construct(private Storage $storage)
    {
    }

    public function lock(string $name, int $timeout = -1): bool
    {
        if ($this->ask('GET_LOCK(?, 0)', $name)) {
            return true;
        }
        if ($timeout === 0) {
            return false;
        }
        Storage::trace("wait for $name");
        return $this->ask('GET_LOCK(?, ' . ($timeout < 0 ? 604800 : $timeout) . ')', $name);
    }

    public function unlock(string $name): bool
    {
        return $this->ask('RELEASE_LOCK(?)', $name);
    }

    public function isLocked(string $name): bool
    {
        return $this->ask('IS_USED_LOCK(?)', $name);
    }

    private function ask(string $function, string $name): bool
    {
        $prefix = Storage::setting('lock-prefix') ?: $this->storage->query('SELECT DATABASE()')[0];
        return (bool) $this->storage->query("SELECT $function", ["$prefix|$name"])[0];
    }
}
