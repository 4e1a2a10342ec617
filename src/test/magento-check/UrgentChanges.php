<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

/** Measures how long a price change and a stock change wait behind a backlog. */
final class UrgentChanges
{
    private string $log;
    private Process $process;

    /** Starts to make changes, to the products from this one on. */
    public function __construct(private PurgeLog $purges, int $firstProduct, int $pairs)
    {
        $this->log = uniqid('urgent-');
        $this->process = new Process($this->log, PHP_BINARY, __DIR__ . '/urgent.php', "$firstProduct", "$pairs");
    }

    public function areDone(): bool
    {
        return !$this->process->isRunning();
    }

    public function arePurged(): bool
    {
        return is_finite(max($this->delays()[0]));
    }

    /** @return array<string, float> by name */
    public function figures(): array
    {
        [$prices, $stocks] = array_map(Rounds::median(...), $this->delays());
        return ['median delay of a price in s' => $prices, 'median delay of stock in s' => $stocks];
    }

    public function __toString(): string
    {
        [$prices, $stocks] = $this->delays();
        $format = '%d changes: a price in search and purged after %s, stock indexed after %s';
        return sprintf($format, count($prices), self::spread($prices), self::spread($stocks));
    }

    /** @return array{list<float>, list<float>} in seconds, of the prices and of the stock quantities */
    private function delays(): array
    {
        $prices = $stocks = [];
        foreach (file(TestShop::WORK . "/$this->log") as $line) {
            $times = json_decode($line, true, flags: JSON_THROW_ON_ERROR);
            $purged = $this->purges->since($times['committed'])["cat_p_{$times['product']}"] ?? INF;
            $prices[] = max($times['price'], $purged) - $times['committed'];
            $stocks[] = $times['stock'] - $times['committed'];
        }
        return [$prices, $stocks];
    }

    /** @param non-empty-list<float> $delays */
    private static function spread(array $delays): string
    {
        return sprintf('%.1f s (at most %.1f s)', Rounds::median($delays), max($delays));
    }
}
