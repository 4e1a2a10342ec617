<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Changelog;

use IndexerCoordinator\Cron\Shop\Shop;

/** The ordinary tables that Magento's newer changelog walker creates for an update. A killed update leaves them. */
final class WalkerTables
{
    /** The length of the unique id that ends each name. */
    private const ID_LENGTH = 23;

    public function __construct(private Shop $shop)
    {
    }

    /** @return list<string> */
    public function of(string $view): array
    {
        // Whether Magento abbreviates a name depends on its full length.
        $sample = $this->shop->database->tableName("{$view}_cl__tmp" . str_repeat('0', self::ID_LENGTH));
        return $this->shop->database->tablesStartingWith(substr($sample, 0, -self::ID_LENGTH));
    }

    /** @param list<string> $foreign the tables that existed before our update began */
    public function dropExcept(string $view, array $foreign): void
    {
        foreach (array_diff($this->of($view), $foreign) as $table) {
            $this->shop->dropLeftover($view, $table);
        }
    }
}
