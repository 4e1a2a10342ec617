<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use Closure;

/** Applies the same changes to a large catalog under Magento's cron and under indexCron, and compares their work. */
final class Cost
{
    private const PATIENCE = 3600;
    private const KILLS = 'kills';

    private LargeCatalog $catalog;
    private CostCases $cases;
    /** @var list<string> the names of the nodes' settings */
    private array $nodeSides;
    private bool $passed = true;

    public function __construct(
        private TestShop $shop,
        private Nodes $nodes,
        private PurgeLog $purges,
        int $products
    ) {
        $this->nodeSides = Options::someOf('SETTINGS', array_keys(Nodes::SETTINGS)) ?? ['defaults'];
        $this->catalog = new LargeCatalog($shop, $products);
        $this->cases = new CostCases($shop, $this->catalog, $purges);
    }

    public function run(): bool
    {
        $titles = $this->cases->titles();
        $choices = [...array_keys($titles), self::KILLS];
        $selected = Options::someOf('CASES', $choices) ?? $choices;
        $this->shop->configure(['probe/job/schedule' => '']);
        $this->shop->rebuild();
        foreach (array_intersect_key($titles, array_flip($selected)) as $case => $title) {
            $this->compare($case, $title);
        }
        if (in_array('rule', $selected, true)) {
            $this->startAfterRebuildByCron();
        }
        if (in_array(self::KILLS, $selected, true)) {
            $this->killDuringBacklog();
        }
        $comparison = new RebuildComparison($this->shop, new SearchEngine($this->shop));
        return $comparison->countWrong('cost', 'indexCron') === 0 && $this->passed;
    }

    private function compare(string $case, string $title): void
    {
        $rounds = new Rounds();
        foreach (range(1, $rounds->count) as $round) {
            $usages = [];
            // The nodes come last, because cron leaves wrong prices that the final comparison would blame on them.
            foreach (Rounds::order(['cron', ...$this->nodeSides], $rounds->count - $round + 1) as $side) {
                $usages[$side] = $this->measure($side, $case);
                $figures = $usages[$side]->figures();
                if ($case === 'backlog') {
                    $this->reportUrgentChanges($side);
                    $figures += $this->cases->urgent->figures();
                }
                $rounds->add($side, $figures);
            }
            foreach ($this->nodeSides as $side) {
                [$bound, $isMet] = self::judge($case, $usages[$side], $usages['cron']);
                $this->report("$title, $side, round $round", $usages['cron'], $usages[$side], $bound, $isMet);
            }
        }
        $rounds->printSummary($title);
    }

    private function measure(string $side, string $case): Usage
    {
        if ($this->cases->prepare($case)) {
            $this->underCron(fn () => null);
        }
        if ($side === 'cron') {
            return $this->underCron(fn () => $this->cases->apply($case));
        }
        $this->nodes->settings = Nodes::SETTINGS[$side];
        $this->startNodes();
        $usage = $this->underNodes(fn () => $this->cases->apply($case));
        $this->nodes->stop();
        return $usage;
    }

    /** The nodes would repeat the imports and the changelog rows that cron has already indexed. */
    private function startNodes(): void
    {
        $this->shop->sql('DELETE FROM {importexport_importdata}');
        $this->shop->cleanChangelogs();
        $this->underNodes($this->nodes->start(...));
    }

    /** @return array{string, bool} the bound, and whether it is met */
    private static function judge(string $case, Usage $nodes, Usage $cron): array
    {
        $within = fn (float $ratio): bool => array_sum($nodes->entities) <= $ratio * array_sum($cron->entities)
            && $nodes->tags <= $ratio * $cron->tags;
        return match ($case) {
            'rule' => ['no view update', !$nodes->entities],
            'unchanged' => ["cron's entities and tags", $within(1)],
            'import' => ["1.3 times cron's entities and tags", $within(1.3)],
            'backlog' => ["2 times cron's tags", $nodes->tags <= 2 * $cron->tags],
            // Besides the started minutes, the check itself triggers a run.
            'feed' => ['one rule scan for each scheduled run', $nodes->scans <= ceil($nodes->seconds / 60) + 1],
        };
    }

    private function startAfterRebuildByCron(): void
    {
        // The nodes must know the shop before cron rebuilds the rules behind their back.
        $this->startNodes();
        $this->nodes->stop();
        $this->measure('cron', 'rule');
        $start = $this->underNodes($this->nodes->start(...));
        $this->nodes->stop();
        $allowed = $this->productsOfRepeatedRule();
        $isMet = max($start->entities['price'] ?? 0, $start->entities['search'] ?? 0) <= $allowed;
        $this->report('start the nodes after cron has rebuilt the rules', null, $start, "$allowed products", $isMet);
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

    private function killDuringBacklog(): void
    {
        $undisturbed = $this->measure($this->nodeSides[0], 'backlog');
        $this->startNodes();
        $kills = 0;
        $killed = $this->underNodes(function () use (&$kills): void {
            $this->cases->apply('backlog');
            for (; $kills < 2 && $this->awaitSlices(3); $kills++) {
                $this->nodes->stopHolder(SIGKILL);
                $this->nodes->start();
            }
        });
        $this->nodes->stop();
        $allowed = array_sum($undisturbed->entities) + $kills * max([0, ...$this->nodes->slices()]);
        $isMet = array_sum($killed->entities) <= 1.05 * $allowed;
        $title = "{$this->cases->titles()['backlog']} with $kills kills";
        $this->report($title, null, $killed, 'one more slice each', $isMet);
        echo "     without kills: $undisturbed\n";
        $this->reportUrgentChanges($this->nodeSides[0]);
    }

    private function reportUrgentChanges(string $side): void
    {
        $this->cases->urgent->stop();
        $isMet = $side === 'cron' || $this->cases->urgent->countLost() === 0;
        echo $isMet ? '    ' : 'FAIL', " behind the backlog, $side: {$this->cases->urgent}\n";
        $this->passed = $this->passed && $isMet;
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
        return ($this->cases->urgent?->areCommitted() ?? true) && $this->shop->isSettled();
    }

    /** Cron runs once a minute during the change, and at once after it. */
    private function underCron(Closure $change): Usage
    {
        return new Usage($this->shop, $this->purges, function () use ($change): void {
            $next = time() + 60;
            $this->cases->tick = function () use (&$next): void {
                if (time() >= $next) {
                    $this->shop->cron();
                    $next = max($next + 60, time() + 1);
                }
            };
            $change();
            $this->cases->tick = null;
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
