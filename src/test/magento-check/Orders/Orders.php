<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Orders;

use IndexerCoordinator\Check\Nodes;
use IndexerCoordinator\Check\Options;
use IndexerCoordinator\Check\Process;
use IndexerCoordinator\Check\SearchEngine;
use IndexerCoordinator\Check\Storefront\Content;
use IndexerCoordinator\Check\Storefront\PageCache;
use IndexerCoordinator\Check\TestShop;
use IndexerCoordinator\Check\Varnish;

/** After random orders and changes under indexCron, every product that a clean rebuild lists must be listed. */
final class Orders
{
    private const CONSUMERS = [
        'inventory.reservations.updateSalabilityStatus', 'inventory.indexer.sourceItem', 'inventory.indexer.stock',
    ];
    /** The statuses of Magento's MySQL queue for a message that is new, in progress, or to be retried. */
    private const PENDING = '2, 3, 5';
    private const SECONDS_TO_RETURN = 120;
    private const RULE = 'Probe stock';
    private const SOLD_OUT_RULE = 'Probe sold out';

    private OrderMix $mix;
    private Listings $listings;
    private PageCache $cache;

    public function __construct(private TestShop $shop, private Nodes $nodes, Varnish $varnish)
    {
        $this->mix = new OrderMix($shop);
        $this->listings = new Listings($shop, new SearchEngine($shop));
        $this->cache = new PageCache($shop, $varnish);
    }

    public function run(): bool
    {
        $passed = true;
        foreach (Options::someOf('SETTINGS', array_keys(Nodes::SETTINGS)) ?? ['defaults'] as $settings) {
            $this->nodes->settings = Nodes::SETTINGS[$settings];
            foreach (Options::someOf('SOLD_OUT', ['hidden', 'shown']) ?? ['hidden', 'shown'] as $soldOut) {
                $passed = $this->trial("$settings, sold-out products $soldOut", $soldOut === 'shown') && $passed;
            }
        }
        $names = "'" . self::RULE . "', '" . self::SOLD_OUT_RULE . "'";
        $this->shop->sql("DELETE FROM {catalogrule} WHERE name IN ($names)");
        return $passed;
    }

    private function trial(string $name, bool $showsSoldOut): bool
    {
        mt_srand(Options::number('SEED', 1));
        $this->reset($showsSoldOut);
        $consumers = array_map($this->startConsumer(...), self::CONSUMERS);
        $this->nodes->start();
        $faults = $this->cancelLastUnits($showsSoldOut);
        $this->mix->forgetOrders();
        for ($step = Options::number('STEPS', 80); $step > 0; $step--) {
            $this->mix->step();
        }
        $this->cacheListings();
        $this->mix->finish();
        $this->awaitConsumers();
        // Nothing is triggered by hand from here on.
        sleep(self::SECONDS_TO_RETURN);
        $actual = $this->listings->read($showsSoldOut);
        $faults = [...$faults, ...$this->staleListings()];
        if (!$this->nodes->areHealthy()) {
            $faults[] = 'open problems: ' . json_encode($this->nodes->problems());
        }
        $this->nodes->stop();
        array_map(fn (Process $consumer) => $consumer->stop(), $consumers);

        $this->rebuild();
        $expected = $this->listings->read($showsSoldOut);
        $faults = [...$this->listings->faults($actual, $expected), ...$faults];
        printf("%s: %s\n", $name, json_encode($this->mix->totals()));
        $listed = count(array_filter($expected, fn (Listing $listing): bool => $listing->isListed()));
        printf("  a clean rebuild lists %d products in all stores; faults: %d\n", $listed, count($faults));
        array_map(fn (string $fault) => print("  $fault\n"), $faults);
        return $listed > 0 && !$faults;
    }

    /** @return list<string> the differences from the shop before the orders */
    private function cancelLastUnits(bool $showsSoldOut): array
    {
        $cases = $this->mix->lastUnits();
        $this->settle();
        $expected = $this->listings->read($showsSoldOut);
        $pages = array_map($this->cache->render(...), $this->mix->listings());
        $prices = array_map(fn (LastUnits $case) => $this->mix->chargedPrice($case->sku, $case->website), $cases);
        $orders = $this->reserveAndShip($cases);

        $faults = [];
        foreach ($cases as $index => $case) {
            // The pause keeps a repair from hiding what a customer would meet before it.
            $this->pause();
            $this->mix->cancel($orders[$index]);
            $this->awaitConsumers();
            $returning = $this->listings->only($expected, $case->returning, $case->website);
            $found = $this->listings->faults($this->listings->read($showsSoldOut), $returning);
            $price = $this->mix->chargedPrice($case->sku, $case->website);
            if ($price !== $prices[$index] || !is_numeric($price)) {
                $found[] = "a cart charges $price instead of $prices[$index]";
            }
            if ($case->website === $cases[0]->website) {
                $found = [...$found, ...$this->renderFaults($pages, $case->returning)];
            }
            $prefix = "directly after $case->sku was cancelled on website $case->website, ";
            $faults = [...$faults, ...preg_filter('/^/', $prefix, $found)];
            $this->resume();
        }
        $found = $this->listings->faults($this->listings->read($showsSoldOut), $expected);
        return [...$faults, ...preg_filter('/^/', 'after the last units were cancelled, ', $found)];
    }

    /**
     * @param list<LastUnits> $cases
     * @return list<int> for each, the order that remains open
     */
    private function reserveAndShip(array $cases): array
    {
        // The consumer acts before the views, as is usual while watchSpacing delays a run.
        $this->pause();
        $shipped = $open = [];
        foreach ($cases as $case) {
            $shipped[] = $this->mix->place($case->sku, $case->website, $case->shippedUnits);
            $open[] = $this->mix->place($case->sku, $case->website, $case->cancelledUnits);
        }
        $this->awaitConsumers();
        array_map($this->mix->ship(...), $shipped);
        $this->awaitConsumers();
        $this->resume();
        return $open;
    }

    /**
     * @param array<string, Content> $earlier the listings of the default website, by name
     * @param list<string> $skus each is also the name of its product
     * @return list<string>
     */
    private function renderFaults(array $earlier, array $skus): array
    {
        $faults = [];
        $pattern = '/(?<=^|, )(' . implode('|', $skus) . ') [^,]*/';
        foreach ($this->mix->listings() as $name => $page) {
            if (preg_match_all($pattern, "$earlier[$name]", $entries)) {
                $content = $this->cache->render($page);
                foreach (array_diff($entries[0], explode(', ', "$content")) as $entry) {
                    $faults[] = "$name lacks \"$entry\": $content";
                }
            }
        }
        return $faults;
    }

    private function pause(): void
    {
        $this->nodes->command('pause', 'index_cron');
        Process::await('the running jobs', $this->nodes->areIdle(...));
    }

    private function resume(): void
    {
        $this->nodes->command('resume', 'index_cron');
        $this->settle();
    }

    private function reset(bool $showsSoldOut): void
    {
        $this->shop->configure([
            'probe/job/schedule' => '',
            'system/smtp/disable' => '1',
            'carriers/flatrate/active' => '1',
            'payment/checkmo/active' => '1',
            TestShop::SHOW_SOLD_OUT => $showsSoldOut ? '1' : '0',
        ]);
        $this->mix->reset();
        $isInStock = ['attribute' => 'quantity_and_stock_status', 'operator' => '==', 'value' => '1'];
        $this->shop->replaceRule(self::RULE, $isInStock);
        $rule = $this->shop->replaceRule(self::SOLD_OUT_RULE, ['value' => '0'] + $isInStock);
        $this->shop->sql("UPDATE {catalogrule} SET discount_amount = 50 WHERE rule_id = $rule");
        $this->rebuild();
    }

    /** Twice, because Magento rebuilds some indexes before those that they read. */
    private function rebuild(): void
    {
        $this->shop->rebuild();
        $this->shop->rebuild();
    }

    private function startConsumer(string $name): Process
    {
        return new Process('consumers.log', PHP_BINARY, 'bin/magento', 'queue:consumers:start', $name);
    }

    private function awaitConsumers(): void
    {
        $sql = 'SELECT 1 FROM {queue_message_status} JOIN {queue} q ON q.id = queue_id'
            . ' WHERE status IN (' . self::PENDING . ") AND name IN ('" . implode("', '", self::CONSUMERS) . "')";
        Process::await('the queue consumers', fn (): bool => !$this->shop->sql($sql));
    }

    private function settle(): void
    {
        $this->awaitConsumers();
        Process::await('the nodes', function (): bool {
            $this->nodes->trigger('index_cron', '--wait');
            return $this->shop->isSettled();
        });
    }

    /** A run precedes this, because the nodes cannot purge a listing for a reservation that they have never seen. */
    private function cacheListings(): void
    {
        $this->settle();
        $this->cache->reset(PageCache::VARNISH);
        array_map($this->cache->warm(...), $this->mix->listings());
    }

    /** @return list<string> */
    private function staleListings(): array
    {
        $faults = [];
        foreach ($this->cache->staleAmong($this->mix->listings()) as $name => $contents) {
            $faults[] = "the cached page of $name is stale:\n" . rtrim($contents);
        }
        return $faults;
    }
}
