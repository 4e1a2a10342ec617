<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Orders;

use IndexerCoordinator\Check\Families;
use IndexerCoordinator\Check\Process;
use IndexerCoordinator\Check\SecondStock;
use IndexerCoordinator\Check\Storefront\Page;
use IndexerCoordinator\Check\TestShop;
use RuntimeException;

/** The check's own products, which have few units, and the random orders and changes that affect them. */
final class OrderMix
{
    public const SKUS = 'orders-%';

    private const FAMILIES = 6;
    /** Their products fill one page of a listing. */
    private const FAMILIES_PER_CATEGORY = 2;
    /** This category has all products, and is disabled at times. */
    private const SALE = 'Probe sale';
    /** This category has the multipacks, their parts and the single products. */
    private const PACKS = 'Probe packs';
    /** This category has a product whose last units are reserved in both stocks. */
    private const SHARED = 'Probe shared';
    private const SOURCES = ['default', SecondStock::SOURCE, SecondStock::SPARE_SOURCE];
    private const ALL_UNITS = 100;
    private const ATTEMPTS = 3;

    private Families $families;
    /** @var list<int> the default website, and the one with the second stock */
    private array $websites;
    /** @var list<string> */
    private array $children = [];
    private int $lastEarlierOrder;

    public function __construct(private TestShop $shop)
    {
        $this->families = new Families($shop);
        $sql = 'SELECT website_id FROM {store_website} WHERE website_id ORDER BY is_default DESC, website_id LIMIT 2';
        $this->websites = array_column($shop->sql($sql), 'website_id');
        if (count($this->websites) < 2) {
            throw new RuntimeException('The shop needs two websites.');
        }
        foreach (range(0, self::FAMILIES - 1) as $family) {
            array_push($this->children, "orders-$family-0", "orders-$family-1", "orders-$family-2");
        }
    }

    /** Creates or restores the products. A family's children have three units in each stock. */
    public function reset(): void
    {
        $this->shop->sql("DELETE FROM {inventory_reservation} WHERE sku LIKE '" . self::SKUS . "'");
        $this->families->makeAttributesOptional();
        $this->shop->call(['assignSecondStock', $this->websites[1]]);
        $rows = array_merge(...array_map($this->rows(...), range(0, self::FAMILIES - 1)));
        $this->shop->importUnnoticed([...$rows, ...$this->packRows()], self::SKUS);
        [$first, $second] = array_chunk($this->children, intdiv(count($this->children), 2));
        $this->shop->call(
            ['setStock', $this->children, 'default', 3],
            ['setStock', $first, SecondStock::SOURCE, 3],
            ['setStock', $first, SecondStock::SPARE_SOURCE, 0],
            ['setStock', $second, SecondStock::SOURCE, 0],
            ['setStock', $second, SecondStock::SPARE_SOURCE, 3],
            ['setStock', ['orders-part-0', 'orders-part-1'], 'default', 7],
            ['setStock', ['orders-part-0', 'orders-part-1'], SecondStock::SOURCE, 7],
            ['setStock', ['orders-shared'], 'default', 3],
            ['setStock', ['orders-shared'], SecondStock::SOURCE, 3],
            // Stock on the other website would keep these from being indexed when their last units are reserved.
            ['setStock', ['orders-single-0'], 'default', 2],
            ['setStock', ['orders-single-0'], SecondStock::SOURCE, 0],
            ['setStock', ['orders-single-1'], 'default', 0],
            ['setStock', ['orders-single-1'], SecondStock::SOURCE, 2],
            ['setCategoryActive', $this->families->categoryId(self::SALE), true],
        );
        $this->reopen();
    }

    /**
     * In each stock, two orders leave a part salable but too scarce for its multipack. Others take all units of a
     * single product, of a family's child, and of a product that is reserved in the other stock too. Random steps
     * rarely do that without a later change that repairs the product by chance.
     *
     * @return list<LastUnits>
     */
    public function lastUnits(): array
    {
        $cases = [];
        foreach ($this->websites as $position => $website) {
            [$part, $single, $child] = ["orders-part-$position", "orders-single-$position", "orders-$position-1"];
            $parents = ["orders-$position-configurable", "orders-$position-bundle", "orders-$position-grouped"];
            $cases[] = new LastUnits($part, $website, 3, 2, [$part, "orders-pack-$position"]);
            $cases[] = new LastUnits($single, $website, 1, 1, [$single]);
            $cases[] = new LastUnits($child, $website, 1, 2, [$child, ...$parents]);
            $cases[] = new LastUnits('orders-shared', $website, 1, 2, ['orders-shared']);
        }
        return $cases;
    }

    public function chargedPrice(string $sku, int $website): string
    {
        return Process::run(...TestShop::callCommand([['printPrice', $sku, $website]]));
    }

    public function place(string $sku, int $website, int $units): int
    {
        $earlier = $this->lastOrder();
        $this->call('order', $sku, $website, $units);
        if ($this->lastOrder() === $earlier) {
            throw new RuntimeException("$sku is not salable on the website $website.");
        }
        return $this->lastOrder();
    }

    public function ship(int $order): void
    {
        $this->call('ship', $order, self::ALL_UNITS);
    }

    public function cancel(int $order): void
    {
        $this->call('cancel', $order);
    }

    /** Leaves the existing orders out of later steps and totals. */
    public function forgetOrders(): void
    {
        $this->lastEarlierOrder = $this->lastOrder();
    }

    /** @return array<string, Page> the listings of the default website, by name */
    public function listings(): array
    {
        $pages = [];
        $categories = array_map(self::categoryOf(...), range(0, self::FAMILIES - 1, self::FAMILIES_PER_CATEGORY));
        foreach ([...$categories, self::PACKS, self::SHARED] as $name) {
            $pages[$name] = Page::ofCategory($this->families->categoryId($name), 'product_list_order=name');
        }
        return $pages;
    }

    /** Takes one step, which depends on the state of mt_rand() and on the open orders. */
    public function step(): void
    {
        [$draw, $sku, $isOn] = [mt_rand(1, 100), self::pick($this->children), mt_rand(0, 1) === 1];
        $units = self::pick([1, 2, self::ALL_UNITS, self::ALL_UNITS]);
        [$website, $source] = [self::pick($this->websites), self::pick(self::SOURCES)];
        $order = self::pick($this->openOrders() ?: [null]);
        match (true) {
            $draw <= 40 || $order === null => $this->call('order', $sku, $website, $units),
            $draw <= 58 => $this->call('ship', $order, $isOn ? 1 : $units),
            $draw <= 70 => $this->release($order),
            $draw <= 80 => $this->call('setStock', [$sku], $source, $isOn ? mt_rand(1, 4) : 0),
            $draw <= 88 => $this->call('setPrice', $sku, mt_rand(10, 90)),
            $draw <= 93 => $this->call('setCategoryActive', $this->families->categoryId(self::SALE), $isOn),
            $draw <= 97 => $this->call('setSourceEnabled', SecondStock::SPARE_SOURCE, $isOn),
            default => $this->call('setSourceAssigned', SecondStock::SPARE_SOURCE, $isOn),
        };
    }

    /** Releases most of the open orders. No later change can then repair a product by chance. */
    public function finish(): void
    {
        $this->reopen();
        foreach ($this->openOrders() as $order) {
            if (mt_rand(1, 5) > 1) {
                $this->release($order);
            }
        }
    }

    /** @return array<string, int> how much the orders have really done, because some calls find nothing to do */
    public function totals(): array
    {
        return array_map('intval', $this->shop->sql("SELECT COUNT(*) AS orders,
            SUM(qty_shipped > 0) AS shipped, SUM(qty_shipped BETWEEN 1 AND qty_ordered - 1) AS `shipped in part`,
            SUM(qty_canceled > 0) AS cancelled, SUM(qty_refunded > 0) AS refunded
            FROM {sales_order_item} WHERE order_id > $this->lastEarlierOrder")[0]);
    }

    private function reopen(): void
    {
        $this->call('setSourceEnabled', SecondStock::SPARE_SOURCE, true);
        $this->call('setSourceAssigned', SecondStock::SPARE_SOURCE, true);
    }

    private function release(int $order): void
    {
        [$isPaid, $returnsToStock] = [mt_rand(1, 3) === 1, mt_rand(1, 4) > 1];
        $sql = "SELECT 1 FROM {sales_order_item} WHERE order_id = $order AND qty_shipped < qty_ordered";
        if ($isPaid || !$this->shop->sql($sql)) {
            $this->call('invoice', $order);
            $this->call('refund', $order, $returnsToStock);
        } else {
            $this->cancel($order);
        }
    }

    private function lastOrder(): int
    {
        return (int) $this->shop->sql('SELECT MAX(entity_id) AS id FROM {sales_order}')[0]['id'];
    }

    /** @return list<int> those that are neither cancelled nor refunded */
    private function openOrders(): array
    {
        return array_column($this->shop->sql("SELECT order_id FROM {sales_order_item}
            WHERE order_id > $this->lastEarlierOrder AND qty_canceled + qty_refunded = 0 ORDER BY 1"), 'order_id');
    }

    /** Each call has its own process, like a request, because Magento caches quantities. */
    private function call(mixed ...$call): void
    {
        file_put_contents(TestShop::WORK . '/changes.log', date('H:i:s ') . json_encode($call) . "\n", FILE_APPEND);
        for ($attempt = 1;; $attempt++) {
            try {
                $this->shop->call($call);
                return;
            } catch (RuntimeException $error) {
                // Magento updates some indexes while it saves, which can deadlock. A client then repeats its call.
                if ($attempt === self::ATTEMPTS) {
                    throw $error;
                }
            }
        }
    }

    /** @return list<array<string, mixed>> */
    private function rows(int $family): array
    {
        $rows = $this->families->products("orders-$family", self::categoryOf($family));
        $category = end($rows)['categories'];
        $categories = $category . ',' . dirname($category) . '/' . self::SALE;
        return array_map(fn (array $row): array => ['categories' => $categories] + $row, $rows);
    }

    /** @return list<array<string, mixed>> */
    private function packRows(): array
    {
        $rows = [$this->families->simple('orders-shared', self::SHARED)];
        foreach (range(0, self::FAMILIES - 1) as $family) {
            $rows[] = $this->families->multipack("orders-$family-pack", "orders-$family-0", 2, self::PACKS);
        }
        foreach (array_keys($this->websites) as $position) {
            $rows[] = $this->families->simple("orders-single-$position", self::PACKS);
            $rows[] = $this->families->simple("orders-part-$position", self::PACKS);
            $rows[] = $this->families->multipack("orders-pack-$position", "orders-part-$position", 3, self::PACKS);
        }
        return $rows;
    }

    private static function categoryOf(int $family): string
    {
        return 'Probe orders ' . intdiv($family, self::FAMILIES_PER_CATEGORY);
    }

    /** @param list<mixed> $values */
    private static function pick(array $values): mixed
    {
        return $values[mt_rand(0, count($values) - 1)];
    }
}
