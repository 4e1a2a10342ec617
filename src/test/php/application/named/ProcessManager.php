<?php

declare(strict_types=1);

namespace Magento\Indexer\Model;

use IndexerCoordinator\Fake\Storage;

/** With the setting "threads", a rebuild loses its database locks, as it does when Magento forks. */
class ProcessManager
{
    private int $threadsCount;

    public function __construct(private Storage $storage)
    {
        $this->threadsCount = (int) Storage::setting('threads');
    }

    public function execute(): void
    {
        if ($this->threadsCount > 1) {
            Storage::trace('fork');
            $this->storage->query('SELECT RELEASE_ALL_LOCKS()');
        }
    }
}
