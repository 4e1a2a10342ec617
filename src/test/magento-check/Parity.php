<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

/** Applies the same changes under Magento's cron and under indexCron. Only indexCron is subjected to faults. */
final class Parity
{
    /** By scenario: the product it changes, the injected fault, and the signal for the node that meets the fault. */
    private const FAULTS = [
        'undisturbed' => [0, null, null],
        'failing view' => [3, 'feed.throw', null],
        'stock view fails after its write' => [6, 'stock.throw', null],
        'PHP killed between indexing and purging' => [9, 'stock.kill', null],
        'node stopped' => [12, 'feed.hang', SIGTERM],
        'node killed' => [15, 'stock.hang', SIGKILL],
    ];

    public function __construct(private TestShop $shop, private Nodes $nodes, private PurgeLog $purges)
    {
    }

    public function run(): bool
    {
        $this->shop->configure(['probe/job/schedule' => '* * * * *']);
        $this->shop->reset();
        $expected = [];
        foreach ($this->scenarios() as $name => $change) {
            $started = $this->apply($change);
            Process::await("cron: $name", function (): bool {
                $this->shop->cron();
                return $this->shop->isSettled();
            });
            $expected[$name] = [$this->snapshot(), $this->purges->since($started)];
        }

        $this->shop->reset();
        file_put_contents(TestShop::WORK . '/minutes', '');
        $passed = true;
        foreach ($this->scenarios() as $name => $change) {
            $purged = $this->underIndexCron($name, $change);
            [$rows, $tags] = $expected[$name];
            $actual = $this->snapshot();
            $passed = $this->report(sprintf('%s (%d rows, %d tags)', $name, count($rows), count($tags)), [
                ...preg_filter('/^/', 'only under cron: ', array_diff($rows, $actual)),
                ...preg_filter('/^/', 'only under indexCron: ', array_diff($actual, $rows)),
                ...preg_filter('/^/', 'not purged: ', array_keys(array_diff_key($tags, $purged))),
                ...($tags ? [] : ['cron purged nothing; is the page cache enabled?']),
            ]) && $passed;
        }
        $passed = $this->report('stock corrections', $this->checkStockCorrections()) && $passed;
        $passed = $this->report('extension job', $this->checkExtensionJob()) && $passed;
        $stored = $this->shop->sql("SELECT flag_data FROM {flag} WHERE flag_code = 'indexer_coordinator_report'");
        $passed = $this->report('in-memory caches', json_decode($stored[0]['flag_data'])->unclearableCaches) && $passed;
        $this->nodes->stop();
        return $this->report("the stand-in's types", self::unknownTypes()) && $passed;
    }

    /** @return iterable<string, callable(): void> */
    private function scenarios(): iterable
    {
        foreach (self::FAULTS as $name => [$product]) {
            yield $name => function () use ($product): void {
                $this->shop->setStock($product, 0);
                $this->shop->setPrice($product + 1, 77);
                $this->shop->setName($product + 2, 'Renamed');
            };
        }
        yield 'invalid and suspended indexers' => function (): void {
            $this->shop->setStatus('catalog_product_price', 'suspended');
            $this->shop->setStatus('catalogsearch_fulltext', 'suspended');
            $this->shop->setPrice(20, 55);
            foreach (['catalogrule_rule', 'customer_grid', 'probe_feed'] as $indexer) {
                $this->shop->setStatus($indexer, 'invalid');
            }
        };
        // Magento 2.4.6 ignores a suspension, so nothing would be left to resume.
        if (!$this->shop->canSuspendIndexers()) {
            return;
        }
        yield 'resumed indexers' => function (): void {
            $this->shop->setStatus('catalog_product_price', 'valid');
            $this->shop->setStatus('catalogsearch_fulltext', 'valid');
        };
    }

    private function apply(callable $change): float
    {
        $started = microtime(true);
        $this->shop->sql('START TRANSACTION');
        $change();
        $this->shop->sql('COMMIT');
        return $started;
    }

    /** @return array<string, float> the purged tags */
    private function underIndexCron(string $name, callable $change): array
    {
        [, $fault, $signal] = self::FAULTS[$name] ?? [0, null, null];
        $this->nodes->start();
        if ($fault !== null) {
            touch(TestShop::WORK . "/$fault");
        }
        $started = $this->apply($change);
        Process::await("the fault $fault", fn (): bool => $fault === null || !file_exists(TestShop::WORK . "/$fault"));
        if ($signal !== null) {
            $this->nodes->stopHolder($signal);
        }
        $settled = $this->shop->isSettled(...);
        Process::await("indexCron: $name", fn (): bool => $settled() && $this->nodes->areIdle() && $settled());
        // Category tags may wait for the scheduled run.
        $this->nodes->trigger('index_cron', '--wait');
        return $this->purges->since($started);
    }

    /** @return array<string> without the prices of sold-out products, which checkStockCorrections() covers */
    private function snapshot(): array
    {
        $soldOut = implode('|', array_map(fn (array $fault): int => $this->shop->products[$fault[0]], self::FAULTS));
        $corrected = '/^catalog_product_index_price\w* \{"entity_id":(' . $soldOut . '),/';
        return preg_grep($corrected, $this->shop->snapshot(), PREG_GREP_INVERT);
    }

    /** @return list<string> */
    private function checkStockCorrections(): array
    {
        $purged = $this->underIndexCron('stock', function (): void {
            $this->shop->setStock(0, 5);
            $this->shop->setStock(30, 99);
        });
        return array_keys(array_filter([
            'a restocked product has no price' => $this->shop->indexedPrice(0) === null,
            'a sold-out product still has a price' => $this->shop->indexedPrice(9) !== null,
            'a mere change of quantity was purged' => isset($purged['cat_p_' . $this->shop->products[30]]),
        ]));
    }

    /** @return list<string> */
    private function checkExtensionJob(): array
    {
        $file = TestShop::WORK . '/minutes';
        Process::await('the extension job', fn (): bool => count(file($file)) > 1);
        $minutes = array_map('strtotime', file($file, FILE_IGNORE_NEW_LINES));
        return $minutes === range(min($minutes), max($minutes), 60) ? [] : ["not once a minute; see $file"];
    }

    /** @return list<string> the types that the tests accept, although this shop should have them and does not */
    private static function unknownTypes(): array
    {
        require 'app/autoload.php';
        $exists = fn (string $type): bool => class_exists($type) || interface_exists($type);
        $version = $exists('Magento\Framework\Mview\View\ChangelogBatchWalker\IdsContext') ? 'since' : 'until';
        $list = file_get_contents(__DIR__ . '/../php/application/types.txt');
        preg_match_all("/^([\\w\\\\]+)(?: $version .*)?$/m", $list, $types);
        return array_values(array_filter($types[1], fn (string $type): bool => !$exists($type)));
    }

    /** @param list<string> $differences */
    private function report(string $name, array $differences): bool
    {
        echo $differences ? 'FAIL' : 'ok  ', " $name\n";
        foreach (array_slice($differences, 0, 10) as $difference) {
            echo "     $difference\n";
        }
        return !$differences;
    }
}
