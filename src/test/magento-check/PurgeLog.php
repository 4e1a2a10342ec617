<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

/** The purge requests that Magento sends to its page cache. */
final class PurgeLog
{
    public readonly string $address;

    public function __construct()
    {
        $this->address = '127.0.0.1:' . Process::freePort();
        new Process('purges', PHP_BINARY, __DIR__ . '/purge-listener.php', $this->address);
    }

    /** @return array<string, float> the time of the first purge of each tag since the given time */
    public function since(float $start): array
    {
        $purges = [];
        preg_match_all('/^([\d.]+) (\w+)\n/m', file_get_contents(TestShop::WORK . '/purges'), $lines, PREG_SET_ORDER);
        foreach ($lines as [, $time, $tag]) {
            if ((float) $time >= $start) {
                $purges[$tag] ??= (float) $time;
            }
        }
        return $purges;
    }
}
