<?php
declare(strict_types=1);

namespace IndexerCoordinator\Locks;

use Magento\Framework\App\DeploymentConfig;

/** What app/etc/env.php says under "indexer_coordinator". Not in the system configuration: to read that takes a lock. */
class Settings
{
    /** Indexers, their views, cron, and consumers, whose names are MD5 sums. Not: what a page or an order waits for. */
    private const NAMES = '/^(INDEXER|MVIEW|indexer_lock_|feed_sync_|CRON_|[0-9a-f]{32}$)/';

    public function __construct(private DeploymentConfig $env)
    {
    }

    /** Where the node on this host listens: its door.socket. */
    public function socket(): string
    {
        return (string)$this->env->get('indexer_coordinator/socket', '/run/indexer-coordinator/door');
    }

    /** Whether the coordinator has the lock of this name, and not the shop's own provider. */
    public function covers(string $name): bool
    {
        return preg_match((string)$this->env->get('indexer_coordinator/names', self::NAMES), $name) === 1;
    }

    /** Whether the shop's own provider is asked for the same lock as well, so that a server without a node still excludes the others. */
    public function withOwn(): bool
    {
        return (bool)$this->env->get('indexer_coordinator/with_own', true);
    }

    /** While Magento is being installed there is nobody to exclude. */
    public function installing(): bool
    {
        return !$this->env->isDbAvailable();
    }
}
