<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

/**
 * Measures how long a price change and a stock change wait behind a backlog. A change can also be lost: cron leaves
 * the old price in search if the change arrives between its price update and its search update.
 */
final class UrgentChanges
{
    private string $log;
    private Process $process;

    /** Starts to make changes, to the products from this one on. */
    public function __construct(private PurgeLog $purges, int $firstProduct, private int $pairs)
    {
        $this->log = uniqid('urgent-');
        $this->process = new Process($this->log, PHP_BINARY, __DIR__ . '/urgent.php', "$firstProduct", "$pairs");
    }

    public function areCommitted(): bool
    {
        return count($this->times('committed')) === $this->pairs;
    }

    /** Call this when indexing has ended. A change that is still not indexed counts as lost. */
    public function stop(): void
    {
        $this->process->stop();
    }

    public function countLost(): int
    {
        return 2 * $this->pairs - count($this->priceDelays()) - count($this->stockDelays());
    }

    /** @return array<string, int|float> by name */
    public function figures(): array
    {
        return [
            'median delay of a price in s' => Rounds::median($this->priceDelays() ?: [INF]),
            'median delay of stock in s' => Rounds::median($this->stockDelays() ?: [INF]),
            'lost changes' => $this->countLost(),
        ];
    }

    public function __toString(): string
    {
        $format = 'of %d changes each, prices in search and purged: %s; stock indexed: %s';
        return sprintf($format, $this->pairs, self::spread($this->priceDelays()), self::spread($this->stockDelays()));
    }

    /** @return list<float> in seconds, of the prices that have reached search and were purged */
    private function priceDelays(): array
    {
        $commits = $this->times('committed');
        $delays = [];
        foreach ($this->times('price') as $product => $indexed) {
            $purged = $this->purges->since($commits[$product])["cat_p_$product"] ?? null;
            if ($purged !== null) {
                $delays[] = max($indexed, $purged) - $commits[$product];
            }
        }
        return $delays;
    }

    /** @return list<float> in seconds, of the stock quantities that were indexed */
    private function stockDelays(): array
    {
        $commits = $this->times('committed');
        $delays = [];
        foreach ($this->times('stock') as $product => $indexed) {
            $delays[] = $indexed - $commits[$product];
        }
        return $delays;
    }

    /** @return array<int, float> by product */
    private function times(string $event): array
    {
        $parse = fn (string $line): array => json_decode($line, true, flags: JSON_THROW_ON_ERROR);
        $events = array_map($parse, file(TestShop::WORK . "/$this->log"));
        $matching = array_filter($events, fn (array $each): bool => $each['event'] === $event);
        return array_column($matching, 'time', 'product');
    }

    /** @param list<float> $delays */
    private static function spread(array $delays): string
    {
        if (!$delays) {
            return 'none';
        }
        return sprintf('%d after %.1f s (at most %.1f s)', count($delays), Rounds::median($delays), max($delays));
    }
}
