<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\View;

use IndexerCoordinator\Cron\Changelog\ChangelogWalk;
use IndexerCoordinator\Cron\Extension\ExtensionJobs;
use IndexerCoordinator\Cron\Search\SearchWrites;
use IndexerCoordinator\Cron\Shop\ApplicationLocks;
use IndexerCoordinator\Cron\Shop\CatalogCaches;
use IndexerCoordinator\Cron\Shop\Shop;

/** Stores facts that only Magento knows in its database, where all nodes read them without starting PHP. */
final class ShopReport
{
    private const FLAG = 'report';
    private const LOCKS_FLAG = 'application_locks';

    public function __construct(private Shop $shop)
    {
    }

    public function publish(): void
    {
        $declarations = [];
        foreach ($this->shop->indexers() as $id => $indexer) {
            $declarations[$id] = [$indexer['view_id'], $indexer['shared_index'] ?? '', $indexer['dependencies'] ?? []];
            $this->storeInvalidStatus($id);
        }
        $report = $this->inspect() + [
            'fingerprint' => md5(serialize($declarations)),
            'fileCache' => ini_get('opcache.enable') && ini_get('opcache.enable_cli') && ini_get('opcache.file_cache'),
            'nextJob' => (new ExtensionJobs($this->shop))->nextDue(),
        ];
        $this->store(self::FLAG, $report);
        $this->store(self::LOCKS_FLAG, (new ApplicationLocks($this->shop))->describe());
    }

    /** @return array<string, mixed> the part that doctor can get without a run, because it writes nothing */
    public function inspect(): array
    {
        return [
            'indexers' => array_keys($this->shop->indexers()),
            'customWalkers' => ChangelogWalk::viewsOfExtensions($this->shop),
            'searchChecked' => SearchWrites::check($this->shop),
            'searchReplacesInOneRequest' => SearchWrites::replacesInOneRequest(),
            'unclearableCaches' => CatalogCaches::unclearable($this->shop->objects),
            'forksDropLocks' => (new ApplicationLocks($this->shop))->areLostByParallelRebuilds(),
        ];
    }

    /** @param array<string, mixed> $facts */
    private function store(string $flag, array $facts): void
    {
        if ($facts !== $this->shop->database->flag($flag)) {
            $this->shop->database->setFlag($flag, $facts);
        }
    }

    /** Magento also treats an indexer as invalid if it has no row, or is "working" without its application lock. */
    private function storeInvalidStatus(string $id): void
    {
        $state = $this->shop->indexer($id)->getState();
        if (!$state->getId()) {
            $state->save();
        } elseif ($state->getData('status') === 'working' && $state->getStatus() === 'invalid') {
            $this->shop->database->execute(
                "UPDATE {indexer_state} SET status = 'invalid'"
                    . " WHERE indexer_id = ? AND status = 'working' AND updated <=> ?",
                [$id, $state->getUpdated()]
            );
        }
    }
}
