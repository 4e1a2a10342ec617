<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use IndexerCoordinator\Cron\Shop\Shop;

/** The indexes that a recurring foreign rebuild may have left wrong. The nodes warn of each (OverlapProblems.java). */
final class UnrepairedIndexes
{
    private const FLAG = 'unrepaired_';

    public function __construct(private Shop $shop)
    {
    }

    /** @param list<string> $foreign the indexers that the other process keeps rebuilding */
    public function add(string $id, array $foreign): void
    {
        $this->shop->database->setFlag($this->flagOf($id), [
            'since' => $this->shop->database->flag($this->flagOf($id))['since'] ?? time(),
            'foreign' => $foreign,
            'dependents' => (new IndexGraph($this->shop))->dependentsOf($id),
        ]);
        printf("%s: may be wrong, because another process keeps rebuilding %s\n", $id, implode(', ', $foreign));
    }

    public function has(string $id): bool
    {
        return (bool) $this->shop->database->flag($this->flagOf($id));
    }

    public function remove(string $id): void
    {
        $this->shop->database->setFlag($this->flagOf($id), []);
    }

    private function flagOf(string $id): string
    {
        return self::FLAG . $this->shop->sharingIndex($id)[0];
    }
}
