<?php

declare(strict_types=1);

namespace IndexerCoordinator\Probe;

use Magento\Framework\App\State;
use Magento\Framework\Indexer\ActionInterface;
use Magento\Framework\Indexer\CacheContext;
use Magento\Framework\Mview\ActionInterface as ViewAction;
use Magento\Store\Model\StoreManagerInterface;

/** An indexer whose view has a different name. Its index is a file that describes the environment it ran in. */
class Feed implements ActionInterface, ViewAction
{
    public function __construct(
        private State $state,
        private StoreManagerInterface $stores,
        private CacheContext $cache
    ) {
    }

    public function executeFull(): void
    {
        $this->record();
        $this->cache->registerTags(['probe']);
    }

    /** @param list<int> $ids */
    public function executeList(array $ids): void
    {
        Faults::inject('feed');
        $this->record();
        $this->cache->registerEntities('probe', $ids);
    }

    public function executeRow(mixed $id): void
    {
        $this->executeList([$id]);
    }

    public function execute(mixed $ids): void
    {
        $this->executeList($ids);
    }

    private function record(): void
    {
        file_put_contents(BP . '/var/probe/environment', json_encode([
            'area' => $this->state->getAreaCode(),
            'store' => $this->stores->getStore()->getCode(),
            'phrase' => (string) __('probe phrase'),
            'url' => $this->stores->getDefaultStoreView()->getBaseUrl(),
            'processorPlugin' => ProcessorPlugin::$called,
        ]));
    }
}
