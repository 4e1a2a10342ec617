<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Collision;

use IndexerCoordinator\Check\Nodes;
use IndexerCoordinator\Check\Options;
use IndexerCoordinator\Check\Process;
use IndexerCoordinator\Check\RebuildComparison;
use IndexerCoordinator\Check\SearchEngine;
use IndexerCoordinator\Check\Storefront\Content;
use IndexerCoordinator\Check\Storefront\CronIndexing;
use IndexerCoordinator\Check\Storefront\NodeIndexing;
use IndexerCoordinator\Check\Storefront\PageCache;
use IndexerCoordinator\Check\TestShop;
use IndexerCoordinator\Check\Varnish;
use RuntimeException;

/** Runs manual reindexes beside the rebuilds of cron and of the nodes, and judges the results of the nodes. */
final class Collisions
{
    private const SIDES = ['cron', 'nodes'];

    /** @var list<string> */
    private array $sides;
    /** @var array<string, array{string, int}> the scenario and seed of each trial, by name */
    private array $trials = [];
    /** @var array<string, array<string, int>> by periodic scenario and side, the number of scheduled rebuilds */
    private array $rebuilds = [];
    private PageCache $cache;
    private Prices $prices;

    public function __construct(private TestShop $shop, private Nodes $nodes, private Varnish $varnish)
    {
        $this->sides = Options::someOf('SIDES', self::SIDES) ?? self::SIDES;
        $nodes->threads = Options::number('THREADS', 1);
        $first = Options::number('SEED', 1);
        $scenarios = [...Scenarios::NAMES, ...NodeScenarios::NAMES, ...array_keys(PeriodicReindex::CASES)];
        foreach (Options::someOf('CASES', $scenarios) ?? $scenarios as $scenario) {
            if ($scenario !== 'random') {
                $this->trials[$scenario] = [$scenario, $first];
                continue;
            }
            foreach (range($first, $first + Options::number('ROUNDS', 4) - 1) as $seed) {
                $this->trials["random-$seed"] = [$scenario, $seed];
            }
        }
    }

    public function run(): bool
    {
        $this->shop->configure(['probe/job/schedule' => '']);
        $this->cache = new PageCache($this->shop, $this->varnish);
        $this->prices = new Prices($this->shop);
        // Magento rebuilds some indexes before those that they read.
        $this->shop->rebuild();
        $this->shop->rebuild();
        $failed = [];
        foreach ($this->sides as $side) {
            foreach ($this->trials as $name => [$scenario, $seed]) {
                if ($side === 'cron' && in_array($scenario, NodeScenarios::NAMES, true)) {
                    continue;
                }
                echo gmdate('H:i:s'), " $side, $name\n";
                mt_srand($seed);
                if ($side === 'cron') {
                    $this->runTrial("cron-$name", $scenario, nodes: null);
                } elseif (!$this->runTrial($name, $scenario, $this->nodes)) {
                    $failed[] = $name;
                }
            }
        }
        foreach ($this->rebuilds as $scenario => $counts) {
            printf("rebuilds in %s: cron %s, nodes %s\n", $scenario, $counts['cron'] ?? '-', $counts['nodes'] ?? '-');
        }
        echo "bounds: under the nodes, no product or page differs from a clean rebuild\n";
        echo "bounds: their repairs end, and only a periodic reindex may need the command that their warning names\n";
        if ($this->shop->usesApplicationLock()) {
            echo "bounds: with the application lock, their rebuilds overlap no manual one, and no page is ever empty\n";
        }
        if ($failed) {
            echo 'exceeded in: ', implode(', ', $failed), "\n";
        }
        return !$failed;
    }

    private function runTrial(string $name, string $scenario, ?Nodes $nodes): bool
    {
        $side = $nodes === null ? new CronIndexing($this->shop) : new NodeIndexing($this->shop, $nodes, []);
        $side->reset();
        $this->cache->reset(PageCache::VARNISH);
        $pages = $this->prices->pages();
        $before = array_map($this->cache->warm(...), $pages);

        $trial = new Trial($this->shop, $nodes, $this->cache, $pages);
        $isPeriodic = isset(PeriodicReindex::CASES[$scenario]);
        $hasEnded = true;
        if ($isPeriodic) {
            $hasEnded = $this->playPeriodic($scenario, $trial, $side);
        } elseif (in_array($scenario, NodeScenarios::NAMES, true)) {
            (new NodeScenarios($this->shop, $this->nodes, $this->prices, $trial))->play($scenario);
        } else {
            (new Scenarios($this->shop, $this->prices, $trial))->play($scenario);
        }
        $trial->finish();
        $side->settle($trial->browse(...));
        $hasWarned = $nodes !== null && $this->followWarnings();
        if ($hasWarned) {
            $side->settle($trial->browse(...));
        }
        $cached = array_map($this->cache->visit(...), $pages);
        $side->stop();
        self::printEvidence($trial);
        $tookTurns = !$trial->log->overlaps() && !$trial->emptyPages;

        echo '  ';
        $comparison = new RebuildComparison($this->shop, new SearchEngine($this->shop));
        $wrong = $comparison->countWrong($name, 'rows and documents');
        $wrong += self::countWrongPages($before, $cached, array_map($this->cache->render(...), $pages));
        if ($wrong > 0 || !$hasEnded) {
            return false;
        }
        if ($this->shop->usesApplicationLock()) {
            return $tookTurns && !$hasWarned;
        }
        return $isPeriodic || !$hasWarned;
    }

    /** Returns whether the rebuilds have ended while the manual command kept recurring. */
    private function playPeriodic(string $scenario, Trial $trial, CronIndexing|NodeIndexing $side): bool
    {
        $periodic = new PeriodicReindex($trial, $scenario);
        $isCron = $side instanceof CronIndexing;
        $isSettled = $isCron ? $trial->hasCronEnded(...) : $side->isSettled(...);
        $periodic->play($this->prices->applyNewDiscount(...), $isSettled);
        $this->rebuilds[$scenario][$isCron ? 'cron' : 'nodes'] = array_sum($periodic->counts());
        printf("  rebuilds, at most %d each: %s\n", $periodic->limit, json_encode($periodic->counts()));
        return $periodic->isWithinLimit();
    }

    /** Does what the warnings about unrepaired indexes say, and returns whether there were any. */
    private function followWarnings(): bool
    {
        $records = $this->shop->sql("SELECT 1 FROM {flag} WHERE flag_code LIKE 'indexer_coordinator_unrepaired_%'");
        if (!$records) {
            return false;
        }
        // While the check's own cron runs are recent, the nodes cannot tell which setup problems are open.
        $this->shop->sql("DELETE FROM {cron_schedule} WHERE job_code LIKE 'indexer%'");
        $indexes = [];
        foreach ($this->awaitWarnings(count($records)) as ['summary' => $summary, 'remedy' => $remedy]) {
            echo "  warning: $summary\n";
            array_push($indexes, ...explode(' ', explode('run: indexer-coordinator reindex ', $remedy)[1]));
        }
        $this->nodes->command('reindex', ...array_unique($indexes));
        $this->awaitWarnings(0);
        return true;
    }

    /** @return array<array<string, mixed>> */
    private function awaitWarnings(int $count): array
    {
        $warnings = [];
        Process::await("$count warnings", function () use ($count, &$warnings): bool {
            sleep(10); // Each status starts a JVM.
            $isWarning = fn (array $problem): bool => $problem['kind'] === 'magento-setup';
            $warnings = array_filter($this->nodes->problems(), $isWarning);
            return count($warnings) === $count;
        });
        return $warnings;
    }

    private static function printEvidence(Trial $trial): void
    {
        if (!$trial->log->overlaps() && !$trial->waits) {
            throw new RuntimeException('The rebuilds did not meet; see ' . TestShop::WORK . '/rebuilds.');
        }
        $lists = [
            'overlaps' => array_unique($trial->log->overlaps()),
            'waits' => array_unique($trial->waits),
            'manual rebuilds' => array_unique($trial->log->begunBy(RebuildLog::MANUAL)),
            'scheduled rebuilds' => $trial->log->begunBy(RebuildLog::SCHEDULED),
            'empty at some time' => array_keys($trial->emptyPages),
        ];
        foreach ($lists as $title => $items) {
            echo "  $title: ", implode(', ', $items) ?: 'none', "\n";
        }
    }

    /**
     * @param array<string, Content> $before
     * @param array<string, Content> $cached
     * @param array<string, Content> $rebuilt
     */
    private static function countWrongPages(array $before, array $cached, array $rebuilt): int
    {
        if (!array_diff_assoc($before, $rebuilt)) {
            throw new RuntimeException('The new prices have changed no page, so a stale page cannot be detected.');
        }
        $wrong = array_diff_assoc($cached, $rebuilt);
        printf("  %d of %d cached pages differ from a clean rebuild\n", count($wrong), count($cached));
        foreach ($wrong as $name => $content) {
            echo "    $name\n      cached:  $content\n      rebuilt: $rebuilt[$name]\n";
        }
        return count($wrong);
    }
}
