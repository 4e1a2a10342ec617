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
        foreach ($this->requests($start) as [$time, $tags]) {
            $purges += array_fill_keys($tags, $time);
        }
        return $purges;
    }

    /** @return array{requests: int, tags: int, products: int, categories: int} categories counts requests */
    public function count(float $start): array
    {
        $requests = array_column($this->requests($start), 1);
        return [
            'requests' => count($requests),
            'tags' => array_sum(array_map('count', $requests)),
            'products' => count(preg_grep('/^cat_p_\d+$/', array_merge(...$requests))),
            'categories' => count(array_filter($requests, fn (array $tags): array => preg_grep('/^cat_c/', $tags))),
        ];
    }

    /** @return list<array{float, list<string>}> */
    private function requests(float $start): array
    {
        preg_match_all('/^([\d.]+) (.+)\n/m', file_get_contents(TestShop::WORK . '/purges'), $lines, PREG_SET_ORDER);
        $requests = array_map(fn (array $line): array => [(float) $line[1], explode(' ', $line[2])], $lines);
        return array_values(array_filter($requests, fn (array $request): bool => $request[0] >= $start));
    }
}
