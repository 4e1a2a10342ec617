<?php
declare(strict_types=1);

namespace IndexerCoordinator\Locks;

use Magento\Framework\Lock\LockManagerInterface;
use Magento\Framework\Lock\Proxy;

/** Magento's locks: those that the settings name are the coordinator's, the others stay with the provider that the shop has. */
class Locks implements LockManagerInterface
{
    public function __construct(private Proxy $own, private Settings $settings, private Door $door)
    {
    }

    /** @inheritdoc False also when no node responds, unless the shop's own provider is asked too. */
    public function lock(string $name, int $timeout = -1): bool
    {
        if (!$this->settings->covers($name)) {
            return $this->own->lock($name, $timeout);
        }
        if ($this->settings->installing()) {
            return true;
        }
        if (!$this->settings->withOwn()) {
            return $this->lockWithoutFallback($name, $timeout);
        }
        $started = microtime(true);
        // The shop's lock comes first: it also excludes servers that have no node or no module.
        if ($this->door->has($name)) {
            // A fork may have dropped it. Otherwise it is not requested twice: some providers block on their own lock.
            if (!$this->own->isLocked($name)) {
                $this->own->lock($name, 0);
            }
        } elseif (!$this->own->lock($name, $timeout)) {
            return false;
        }
        $remaining = $timeout < 0 ? $timeout : max(0, $timeout - (int) (microtime(true) - $started));
        // Only an error ends an unlimited wait. Magento's indexers proceed regardless, so they keep the shop's lock.
        if ($this->door->lock($name, $remaining) !== false || $timeout < 0) {
            return true;
        }
        $this->own->unlock($name);
        return false;
    }

    /** @inheritdoc */
    public function unlock(string $name): bool
    {
        if (!$this->settings->covers($name)) {
            return $this->own->unlock($name);
        }
        if ($this->settings->installing()) {
            return true;
        }
        $had = $this->door->unlock($name);
        return ($this->settings->withOwn() && $this->own->unlock($name)) || $had;
    }

    /** @inheritdoc Without the shop's provider, an unreachable node counts as locked. */
    public function isLocked(string $name): bool
    {
        if (!$this->settings->covers($name)) {
            return $this->own->isLocked($name);
        }
        if ($this->settings->installing()) {
            return false;
        }
        if (!$this->settings->withOwn()) {
            return $this->door->isLocked($name) !== false;
        }
        // Magento closes its database connection before it forks, which drops the shop's lock but not ours.
        return $this->own->isLocked($name) || ($this->door->isLocked($name) ?? $this->door->has($name));
    }

    /** Magento's indexers ignore the result of an unlimited wait, so such a wait also waits for the node. */
    private function lockWithoutFallback(string $name, int $timeout): bool
    {
        while (($granted = $this->door->lock($name, $timeout)) === null && $timeout < 0) {
            sleep(1);
        }
        return $granted === true;
    }
}
