<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use Closure;
use RuntimeException;

/** The changes of the cost check. Each is the same work every time, so that the sides can take turns. */
final class CostCases
{
    /** The urgent changes then end before the backlog does. */
    private const PRODUCTS_PER_URGENT_CHANGE = 6000;

    /** Called repeatedly while a change is being made. */
    public ?Closure $tick = null;
    /** Those of the latest backlog. */
    public ?UrgentChanges $urgent = null;

    private int $percent;
    /** @var list<array<string, mixed>> the rows of the changed import, before their first change */
    private array $originalRows;
    private int $price;

    public function __construct(private TestShop $shop, private LargeCatalog $catalog, private PurgeLog $purges)
    {
        $this->percent = intdiv($catalog->size, 100);
        $this->originalRows = $catalog->rows(2 * $this->percent, 10 * $this->percent);
        // Differs from the prices of earlier checks, so that every write is a change.
        $this->price = 1000 + time() % 100000;
        // Otherwise only the first backlog would change which rules match.
        $catalog->setPrices(12 * $this->percent, 40 * $this->percent, $this->price);
    }

    /** @return array<string, string> by their names in CASES */
    public function titles(): array
    {
        return [
            'rule' => 'save a rule',
            'unchanged' => 'import ' . 2 * $this->percent . ' unchanged stock and price rows',
            'import' => 'import ' . 10 * $this->percent . ' changed stock and price rows',
            'backlog' => 'change ' . 40 * $this->percent . ' prices',
            'feed' => 'change ten prices every five seconds',
        ];
    }

    /** Undoes an earlier change if repeating it would be different work. Returns whether there is anything to index. */
    public function prepare(string $case): bool
    {
        if ($case === 'backlog') {
            // If cron has left an old price in search, its correction would look like the next urgent change.
            $this->shop->sql("INSERT INTO {catalogsearch_fulltext_cl} (entity_id)
                SELECT entity_id FROM {catalog_product_entity} WHERE entity_id >= {$this->firstUrgentProduct()}
                ORDER BY entity_id LIMIT " . 2 * $this->urgentPairs());
            return true;
        }
        $current = $this->catalog->rows(2 * $this->percent, 10 * $this->percent);
        if ($case !== 'import' || $current === $this->originalRows) {
            return false;
        }
        $this->import($this->originalRows);
        return true;
    }

    public function apply(string $case): void
    {
        match ($case) {
            'rule' => $this->saveRule(),
            'unchanged' => $this->import($this->catalog->rows(0, 2 * $this->percent)),
            'import' => $this->import(array_map(self::changed(...), $this->originalRows)),
            'backlog' => $this->makeBacklog(),
            'feed' => $this->feed(52 * $this->percent),
        };
    }

    private function makeBacklog(): void
    {
        $this->call('reprice', $this->catalog->firstId + 12 * $this->percent, 40 * $this->percent, ++$this->price);
        $this->urgent = new UrgentChanges($this->purges, $this->firstUrgentProduct(), $this->urgentPairs());
    }

    private function firstUrgentProduct(): int
    {
        return $this->catalog->firstId + 80 * $this->percent;
    }

    private function urgentPairs(): int
    {
        return max(1, intdiv($this->catalog->size, self::PRODUCTS_PER_URGENT_CHANGE));
    }

    /**
     * @param array<string, mixed> $row
     * @return array<string, mixed> with a new price and quantity. One product in 25 is sold out or restocked.
     */
    private static function changed(array $row): array
    {
        $quantity = crc32($row['sku']) % 25 === 0 && $row['is_in_stock'] ? 0 : $row['qty'] + 1;
        return ['price' => $row['price'] + 1, 'qty' => $quantity, 'is_in_stock' => (int) ($quantity > 0)] + $row;
    }

    private function saveRule(): void
    {
        $sql = "SELECT discount_amount FROM {catalogrule} WHERE rule_id = {$this->catalog->smallRule}";
        $this->call('setDiscount', $this->catalog->smallRule, (int) current($this->shop->sql($sql)[0]) % 50 + 5);
    }

    private function feed(int $offset): void
    {
        $started = time();
        foreach (range(0, 23) as $round) {
            $this->catalog->raisePrices($offset + 10 * $round, 10);
            while (time() < $started + 5 * ($round + 1)) {
                $this->tick?->__invoke();
                usleep(200000);
            }
        }
    }

    /** @param list<array<string, mixed>> $rows */
    private function import(array $rows): void
    {
        $this->php('import.php', TestShop::writeCsv($rows), 'catalog_product', 'append');
    }

    private function call(mixed ...$call): void
    {
        $this->php('change-catalog.php', json_encode([$call]));
    }

    private function php(string $script, string ...$arguments): void
    {
        if (Process::script(fn () => $this->tick?->__invoke(), $script, ...$arguments) !== 0) {
            throw new RuntimeException("$script has failed; see " . TestShop::WORK . '/changes.log');
        }
    }
}
