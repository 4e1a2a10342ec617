<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Shop;

use Magento\Framework\App\DeploymentConfig;
use Magento\Framework\DB\ExpressionConverter;
use Magento\Framework\Lock\LockManagerInterface;

/** The locks that Magento holds while an indexer or a view is "working", if the shop has use_application_lock. */
final class ApplicationLocks
{
    public const INDEXER = 'INDEXER';
    public const VIEW = 'MVIEW';

    /** Classes of the optional lock module. */
    private const MODULE = 'IndexerCoordinator\Locks\Locks';
    private const MODULE_CLIENT = 'IndexerCoordinator\Locks\Door';

    private const THREADS = 'MAGE_INDEXER_THREADS_COUNT';
    private const MAX_MYSQL_NAME_BYTES = 64;

    public readonly LockManagerInterface $manager;
    private DeploymentConfig $settings;

    public function __construct(private Shop $shop)
    {
        $this->manager = $shop->objects->get(LockManagerInterface::class);
        $this->settings = $shop->objects->get(DeploymentConfig::class);
    }

    public function areEnabled(): bool
    {
        return (bool) $this->settings->get('indexer/use_application_lock', false);
    }

    /** Whether the locks exclude all servers and end with their process, which other providers do not promise. */
    public function areReliable(): bool
    {
        return $this->areEnabled() && ($this->usesDatabase() || $this->usesModule());
    }

    public function isHeld(string $name): bool
    {
        return $this->areEnabled() && $this->manager->isLocked($name);
    }

    /** Magento closes its database connection before it forks. The module keeps only the locks that a node granted. */
    public function survivesFork(string $name): bool
    {
        return $this->usesModule() && $this->shop->objects->get(self::MODULE_CLIENT)->has($name);
    }

    public function areLostByParallelRebuilds(): bool
    {
        $threads = (int) ($_SERVER[self::THREADS] ?? $this->settings->get(self::THREADS, 1));
        return $threads > 1 && $this->areReliable() && !$this->usesModule();
    }

    /** @return array<string, mixed> what the nodes need to find a lock's holder (ApplicationLocks.java) */
    public function describe(): array
    {
        if (!$this->areEnabled()) {
            return [];
        }
        $names = [];
        foreach ($this->shop->indexers() as $id => ['view_id' => $view]) {
            foreach ([self::INDEXER . $id, self::VIEW . $view] as $name) {
                $names[$name] = $this->nameInMysql($name);
            }
        }
        return ['visible' => $this->areReliable(), 'module' => $this->usesModule(), 'mysqlNames' => $names];
    }

    /** The database provider computes this in a private method. */
    private function nameInMysql(string $name): string
    {
        $prefix = (string) ($this->settings->get('lock/config/prefix', null)
            ?? $this->settings->get('db/connection/default/dbname', ''));
        $prefix = $prefix ? "$prefix|" : '';
        if (strlen($prefix . $name) <= self::MAX_MYSQL_NAME_BYTES) {
            return $prefix . $name;
        }
        return ExpressionConverter::shortenEntityName($prefix . $name, $prefix);
    }

    private function usesDatabase(): bool
    {
        return $this->settings->get('lock/provider', 'db') === 'db';
    }

    private function usesModule(): bool
    {
        return is_a($this->manager, self::MODULE);
    }
}
