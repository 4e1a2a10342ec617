<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use Closure;
use RuntimeException;

/** Applies the same changes to a large catalog under Magento's cron and under indexCron, and compares their work. */
final class Cost
{
    private const PATIENCE = 3600;
    private const RULE = 'save a rule';

    private LargeCatalog $catalog;
    /** Called repeatedly while a change is being made. */
    private ?Closure $tick = null;
    private bool $passed = true;
    /** @var list<UrgentChanges> of each backlog: under cron, under the nodes, and with kills */
    private array $urgent = [];

    public function __construct(
        private TestShop $shop,
        private Nodes $nodes,
        private PurgeLog $purges,
        int $products
    ) {
        $this->catalog = new LargeCatalog($shop, $products);
    }

    public function run(): bool
    {
        $this->shop->configure(['probe/job/schedule' => '']);
        $this->shop->rebuild();
        $cases = $this->cases();
        $cron = array_map(fn (array $case): Usage => $this->underCron($case[0]), $cases);

        // The nodes must know the shop before cron rebuilds the rules behind their back.
        $this->shop->sql('DELETE FROM {importexport_importdata}');
        $this->shop->cleanChangelogs();
        $this->underNodes($this->nodes->start(...));
        $this->nodes->stop();
        $cron[self::RULE] = $this->underCron($this->saveRule(...));
        $start = $this->underNodes($this->nodes->start(...));
        $allowed = $this->productsOfRepeatedRule();
        $isMet = max($start->entities['price'] ?? 0, $start->entities['search'] ?? 0) <= $allowed;
        $this->report('start the nodes after cron has rebuilt the rules', null, $start, "$allowed products", $isMet);

        $nodes = $this->underNodes($this->saveRule(...));
        $this->report(self::RULE, $cron[self::RULE], $nodes, 'no view update', !$nodes->entities);
        $usages = [];
        foreach ($cases as $name => [$change, $bound, $isMet]) {
            $usages[$name] = $this->underNodes($change);
            $this->report($name, $cron[$name], $usages[$name], $bound, $isMet($usages[$name], $cron[$name]));
        }
        $this->killDuringBacklog($cron[$this->backlogCase()], $usages[$this->backlogCase()]);
        $this->nodes->stop();
        $comparison = new RebuildComparison($this->shop, new SearchEngine($this->shop));
        return $comparison->countWrong('cost', 'indexCron') === 0 && $this->passed;
    }

    /** @return array<string, array{Closure(): void, string, Closure(Usage, Usage): bool}> change, bound and check */
    private function cases(): array
    {
        $percent = intdiv($this->catalog->size, 100);
        $within = fn (float $ratio): Closure => fn (Usage $nodes, Usage $cron): bool
            => array_sum($nodes->entities) <= $ratio * array_sum($cron->entities)
                && $nodes->tags <= $ratio * $cron->tags;
        return [
            'import ' . 2 * $percent . ' unchanged stock and price rows' => [
                fn () => $this->import($this->catalog->rows(0, 2 * $percent)),
                "cron's entities and tags",
                $within(1),
            ],
            'import ' . 10 * $percent . ' changed stock and price rows' => [
                fn () => $this->import(
                    array_map(self::changed(...), $this->catalog->rows(2 * $percent, 10 * $percent))
                ),
                "1.3 times cron's entities and tags",
                $within(1.3),
            ],
            $this->backlogCase() => [
                $this->makeBacklog(...),
                "2 times cron's tags",
                fn (Usage $nodes, Usage $cron): bool => $nodes->tags <= 2 * $cron->tags,
            ],
            'change ten prices every five seconds' => [
                fn () => $this->feed(52 * $percent),
                'one rule scan for each scheduled run',
                // Besides the started minutes, the check itself triggers a run.
                fn (Usage $nodes): bool => $nodes->scans <= ceil($nodes->seconds / 60) + 1,
            ],
        ];
    }

    /**
     * The nodes repeat the rule's change, because it may have committed after cron's rebuild. Since 2.4.8, Magento then
     * rewrites that rule's prices, which fires the triggers of its products.
     */
    private function productsOfRepeatedRule(): int
    {
        $sql = "SELECT DISTINCT product_id FROM {catalogrule_product} WHERE rule_id = {$this->catalog->smallRule}";
        $isPartial = glob('{vendor/magento/*,app/code/Magento/*}/Model/Indexer/Rule/GetAffectedProd*', GLOB_BRACE);
        return $isPartial ? count($this->shop->sql($sql)) : 0;
    }

    private function backlogCase(): string
    {
        return 'change ' . 40 * intdiv($this->catalog->size, 100) . ' prices';
    }

    private function makeBacklog(): void
    {
        $percent = intdiv($this->catalog->size, 100);
        $this->call('reprice', $this->catalog->firstId + 12 * $percent, 40 * $percent, self::price());
        $first = $this->catalog->firstId + (76 + 2 * count($this->urgent)) * $percent;
        $this->urgent[] = new UrgentChanges($this->purges, $first);
    }

    private function killDuringBacklog(Usage $cron, Usage $undisturbed): void
    {
        $kills = 0;
        $killed = $this->underNodes(function () use (&$kills): void {
            $this->makeBacklog();
            for (; $kills < 2 && $this->awaitSlices(3); $kills++) {
                $this->nodes->stopHolder(SIGKILL);
                $this->nodes->start();
            }
        });
        $allowed = array_sum($undisturbed->entities) + $kills * max([0, ...$this->nodes->slices()]);
        $isMet = array_sum($killed->entities) <= 1.05 * $allowed;
        $this->report("{$this->backlogCase()} with $kills kills", null, $killed, 'one more slice each', $isMet);

        echo "behind the backlog (bound: the nodes purge every change)\n";
        foreach (['cron' => $cron, 'nodes' => $undisturbed, 'killed' => $killed] as $name => $usage) {
            $changes = array_shift($this->urgent);
            $isMet = $name === 'cron' || $changes->arePurged();
            $ratio = $usage->seconds / $cron->seconds;
            printf("%4s %s: %.2f times cron's time; %s\n", $isMet ? '' : 'FAIL', $name, $ratio, $changes);
            $this->passed = $this->passed && $isMet;
        }
    }

    /** Returns a second into the next slice, or false if the backlog ends first. */
    private function awaitSlices(int $count): bool
    {
        $target = count($this->nodes->slices()) + $count;
        $isReached = fn (): bool => count($this->nodes->slices()) >= $target || $this->shop->isSettled();
        Process::await('slices', $isReached, self::PATIENCE);
        sleep(1);
        return !$this->shop->isSettled() && !$this->nodes->areIdle();
    }

    /** Whether all changes have been made and indexed. */
    private function isSettled(): bool
    {
        return !array_filter($this->urgent, fn (UrgentChanges $changes): bool => !$changes->areDone())
            && $this->shop->isSettled();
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

    /** Differs from the generated prices and from those of earlier checks, so that every write is a change. */
    private static function price(): int
    {
        return 1000 + time() % 100000;
    }

    private function saveRule(): void
    {
        $sql = "SELECT discount_amount FROM {catalogrule} WHERE rule_id = {$this->catalog->smallRule}";
        $this->call('setDiscount', $this->catalog->smallRule, (int) current($this->shop->sql($sql)[0]) + 5);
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

    /** Cron runs once a minute during the change, and at once after it. */
    private function underCron(Closure $change): Usage
    {
        return new Usage($this->shop, $this->purges, function () use ($change): void {
            $next = time() + 60;
            $this->tick = function () use (&$next): void {
                if (time() >= $next) {
                    $this->shop->cron();
                    $next = max($next + 60, time() + 1);
                }
            };
            $change();
            $this->tick = null;
            Process::await('cron', function (): bool {
                $this->shop->cron();
                return $this->isSettled();
            }, self::PATIENCE);
        });
    }

    private function underNodes(Closure $change): Usage
    {
        return new Usage($this->shop, $this->purges, function () use ($change): void {
            $change();
            $isDone = fn (): bool => $this->isSettled() && $this->nodes->areIdle();
            do {
                Process::await('the nodes', fn (): bool => sleep(1) === 0 && $isDone(), self::PATIENCE);
                // Only a scheduled run looks for imports, and purges all categories.
                $this->nodes->trigger('index_cron', '--wait');
            } while (!$isDone());
        });
    }

    private function report(string $case, ?Usage $cron, Usage $nodes, string $bound, bool $isMet): void
    {
        echo $isMet ? 'ok  ' : 'FAIL', " $case (bound: $bound)\n";
        echo $cron === null ? '' : "     cron:  $cron\n", "     nodes: $nodes\n";
        $this->passed = $this->passed && $isMet;
    }
}
