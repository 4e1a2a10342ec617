<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use Closure;
use DateTimeImmutable;
use DateTimeZone;
use RuntimeException;

/**
 * Imports, mass updates, saves, deletions, category moves and a change of day. Each kind of change has its own two
 * families, one with a catalog rule and one without, so that no later change repairs what it has left stale.
 */
final class BulkChanges
{
    private const KINDS = [
        'link', 'unlink', 'options', 'price', 'stock', 'sources', 'tiers', 'replace', 'delete', 'killed',
        'mass', 'save', 'remove', 'dated', 'listed', 'unlisted',
        'soldout', 'restock', 'unmanaged', 'backorders', 'parents', 'unchanged', 'attributes', 'websites',
    ];
    /** Exactly 24 hours apart. */
    private const TODAY = 'Pacific/Honolulu';
    private const TOMORROW = 'Pacific/Kiritimati';

    /** The kinds whose children start sold out in the default source. */
    private const SOLD_OUT = ['restock', 'unmanaged', 'backorders', 'unchanged'];

    private Families $families;

    /** @param Closure(string...): int $php runs a script while indexing continues, and returns its exit code */
    public function __construct(private TestShop $shop, private string $seed, private Closure $php)
    {
        $this->families = new Families($shop);
    }

    public function reset(): void
    {
        mt_srand(crc32($this->seed));
        $this->setTimeZone(self::TODAY);
        $this->families->makeAttributesOptional();
        $this->shop->sql('DELETE FROM {importexport_importdata}');
        $this->shop->sql("DELETE FROM {catalog_product_entity} WHERE sku LIKE 'probe-%'");
        $this->shop->sql("DELETE FROM {url_rewrite} WHERE request_path LIKE '%probe-%' AND entity_type = 'product'");
        if ($this->families->categoryId('Probe leaving')) {
            $this->arrangeCategories('Probe leaving', 'Probe joining', anchored: true);
        }
        $products = [
            ...$this->families->products('probe-leaving', 'Probe sale/Probe leaving'),
            ...$this->families->products('probe-joining', 'Probe plain/Probe joining'),
            ...$this->families->products('probe-anchored', 'Probe anchor/Probe anchored'),
        ];
        $items = [];
        foreach (self::KINDS as $kind) {
            array_push($products, ...self::each($kind, $this->products(...)));
            array_push($items, ...self::each($kind, fn (string $family) => $this->families->sourceItems($family, 20)));
        }
        $this->import($products);
        $this->import($items, 'stock_sources');
        $soldOut = fn (string $kind): array => self::each($kind, self::members(['1', '2'], self::stock(0)));
        $this->import(array_merge(...array_map($soldOut, self::SOLD_OUT)));
        $none = fn (string $family): array => $this->families->sourceItems($family, 0);
        $this->import([...self::each('unmanaged', $none), ...self::each('backorders', $none)], 'stock_sources');
        $this->import(self::each('dated', fn (string $family): array => [
            ['sku' => "$family-1", 'special_price' => 5, 'special_price_to_date' => self::date(self::TODAY)],
            ['sku' => "$family-2", 'special_price' => 9, 'special_price_from_date' => self::date(self::TOMORROW)],
        ]));
        // A parent is listed in its categories only while it has an enabled child.
        $disabled = [...self::skus('listed', '1', '2'), ...self::skus('unlisted', '2')];
        $this->call(['updateAll', $disabled, ['status' => 2]]);
        $this->importOptions(5);
        $this->families->discount('Probe sale');
        $this->shop->sql('DELETE FROM {importexport_importdata}');
        $this->shop->sql("UPDATE {catalog_product_entity} SET updated_at = '2020-01-01'");
    }

    public function apply(): void
    {
        $this->arrangeCategories('Probe joining', 'Probe leaving', anchored: false);
        // Magento 2.4.6 would read the rows of the killed import as source items.
        $soldOut = self::each('sources', fn (string $family) => $this->families->sourceItems($family, 0));
        $this->import($soldOut, 'stock_sources');
        touch(TestShop::WORK . '/import.kill');
        $this->import(self::each('killed', fn (string $family) => $this->families->links($family, 0, 1, 2)));
        $changes = [...$this->imports(), ...$this->apiCalls(), fn () => $this->setTimeZone(self::TOMORROW)];
        shuffle($changes);
        array_map(fn (callable $change) => $change(), $changes);
    }

    /** @return list<callable(): void> */
    private function imports(): array
    {
        $import = fn (string $kind, callable $rows, string ...$mode): Closure
            => fn () => $this->import(self::each($kind, $rows), ...$mode);
        $child = fn (array $columns): Closure => self::members(['1'], $columns);
        $site = explode(',', $this->products('probe')[0]['product_websites'])[0];
        return [
            $import('new', $this->products(...)),
            $import('link', fn (string $family) => $this->families->links($family, 0, 1, 2)),
            $import('listed', fn (string $family) => $this->families->links($family, 0, 1, 2)),
            $import('unlisted', $child([]), 'catalog_product', 'delete'),
            $import('unlink', fn (string $family) => $this->families->links($family, mt_rand(1, 2))),
            $import('price', $child(['price' => mt_rand(1, 90)])),
            $import('stock', $child(self::stock(0))),
            $import('soldout', self::members(['1', '2'], self::stock(0))),
            $import('restock', $child(self::stock(5))),
            $import('unmanaged', $child(['manage_stock' => 0, 'use_config_manage_stock' => 0])),
            $import('backorders', $child(['allow_backorders' => 1, 'use_config_backorders' => 0, 'is_in_stock' => 1])),
            $import('parents', self::members(Families::PARENTS, ['is_in_stock' => 0])),
            $import('unchanged', self::members(['1', '2'], ['qty' => 0, 'is_in_stock' => 1])),
            $import('attributes', fn (string $family): array => [
                ['sku' => "$family-1", 'product_online' => 2],
                ['sku' => "$family-configurable", 'categories' => $this->products('probe-sale')[3]['categories']],
            ]),
            $import('websites', $child(['product_websites' => $site, 'name' => 'Renamed'])),
            $import('tiers', $child([
                'tier_price_website' => $site,
                'tier_price_customer_group' => 'ALL GROUPS',
                'tier_price_qty' => 1,
                'tier_price' => mt_rand(1, 20),
                'tier_price_value_type' => 'Fixed',
            ]), 'advanced_pricing'),
            $import('replace', $this->products(...), 'catalog_product', 'replace'),
            $import('delete', $child([]), 'catalog_product', 'delete'),
            function (): void {
                // Options are written last, so that prices are indexed with the old ones during the pause.
                touch(TestShop::WORK . '/import.pause');
                $this->importOptions(mt_rand(6, 20));
            },
        ];
    }

    /**
     * @param list<string> $members
     * @param array<string, mixed> $columns
     * @return Closure(string): list<array<string, mixed>> the rows for those members of a family
     */
    private static function members(array $members, array $columns): Closure
    {
        return fn (string $family): array
            => array_map(fn (string $member): array => ['sku' => "$family-$member"] + $columns, $members);
    }

    /** @return array<string, int> */
    private static function stock(int $quantity): array
    {
        return ['qty' => $quantity, 'is_in_stock' => (int) ($quantity > 0)];
    }

    private function importOptions(int $price): void
    {
        $this->import(self::each('options', fn (string $family): array => [[
            'sku' => "$family-0",
            'price' => 10 * $price,
            'categories' => $this->products($family)[3]['categories'],
            'custom_options' => "name=Gift,type=drop_down,required=1,price=$price,price_type=fixed,option_title=A",
        ]]));
    }

    /** @return list<callable(): void> */
    private function apiCalls(): array
    {
        return [
            fn () => $this->call(['updateAll', self::skus('mass', '0', '1'), ['price' => mt_rand(1, 90)]]),
            fn () => $this->call(['updateAll', self::skus('mass', '2'), ['status' => 2]]),
            fn () => $this->call(['save', self::skus('save', '1'), ['price' => mt_rand(1, 90)]]),
            fn () => $this->call(['save', self::skus('save', ...Families::PARENTS), ['name' => 'Renamed']]),
            fn () => $this->call(['delete', self::skus('remove', '1', Families::PARENTS[mt_rand(0, 2)])]),
        ];
    }

    /** @return list<array<string, mixed>> */
    private function products(string $family): array
    {
        return $this->families->products($family, str_ends_with($family, 'sale') ? 'Probe sale' : 'Probe plain');
    }

    /** @return list<mixed> the results for both families of a kind */
    private static function each(string $kind, callable $rows): array
    {
        return [...$rows("probe-$kind-plain"), ...$rows("probe-$kind-sale")];
    }

    /** @return list<string> those members of both families of a kind */
    private static function skus(string $kind, string ...$members): array
    {
        return self::each($kind, fn (string $family): array => preg_filter('/^/', "$family-", $members));
    }

    private function arrangeCategories(string $discounted, string $plain, bool $anchored): void
    {
        $id = $this->families->categoryId(...);
        $this->call(
            ['move', $id($discounted), $id('Probe sale')],
            ['move', $id($plain), $id('Probe plain')],
            ['setAnchor', $id('Probe anchor'), $anchored]
        );
    }

    /** Only the last website changes its day. */
    private function setTimeZone(string $zone): void
    {
        $this->shop->sql("REPLACE INTO {core_config_data} (scope, scope_id, path, value)
            SELECT 'websites', MAX(website_id), 'general/locale/timezone', '$zone' FROM {store_website}");
        $this->shop->magento('cache:clean', 'config');
    }

    private static function date(string $zone): string
    {
        return (new DateTimeImmutable('now', new DateTimeZone($zone)))->format('Y-m-d');
    }

    /** @param list<array<string, mixed>> $rows */
    private function import(array $rows, string $entity = 'catalog_product', string $behavior = 'append'): void
    {
        $this->run('import.php', TestShop::writeCsv($rows), $entity, $behavior, mt_rand(0, 1) ? 'admin' : '');
    }

    /** @param list<mixed> $calls each a method of CatalogCalls, followed by its arguments */
    private function call(array ...$calls): void
    {
        $this->run('change-catalog.php', json_encode($calls));
    }

    /** Repeats a script that fails, because it can deadlock with indexing. */
    private function run(string ...$command): void
    {
        foreach (range(1, 3) as $attempt) {
            // A killed process has the exit code -1.
            if (($this->php)(...$command) <= 0) {
                return;
            }
        }
        throw new RuntimeException("$command[0] has failed; see " . TestShop::WORK . '/changes.log');
    }
}
