<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use PDO;
use RuntimeException;

/** The disposable shop in the current directory. Products are addressed by their position, starting at 0. */
final class TestShop
{
    public const WORK = 'var/probe';
    public const SHOW_SOLD_OUT = 'cataloginventory/options/show_out_of_stock';
    /** The number of products that reset() restores by default. */
    private const PRODUCTS = 40;
    private const RUN_CRON = ['cron:run', '--group=index', '--bootstrap=standaloneProcessStarted=1'];
    private const INDEX_JOBS = ['indexer_reindex_all_invalid', 'indexer_update_all_views'];
    private const INDEX_TABLES = '/^(catalog_product_index_(price|eav)(_ws\d+|_cg\d+)*|cataloginventory_stock_status'
        . '|catalog_category_product_index_store\d+|catalogrule_product(_price)?|customer_grid_flat'
        . '|inventory_stock_(?!1$)\d+)$/';

    /** @var list<int> */
    public array $products;
    private PDO $database;
    private string $prefix;

    public function __construct()
    {
        $this->connect();
        $this->readProducts();
    }

    public function readProducts(): void
    {
        $this->products = array_column($this->sql(
            "SELECT DISTINCT e.entity_id FROM {catalog_product_entity} e
                JOIN {catalog_category_product} c ON c.product_id = e.entity_id
                JOIN {catalog_product_website} w ON w.product_id = e.entity_id JOIN {store_website} USING (website_id)
                WHERE type_id = 'simple' AND is_default AND e.entity_id NOT IN (
                    SELECT entity_id FROM {catalog_product_entity_int} JOIN {eav_attribute} USING (attribute_id)
                    WHERE attribute_code = 'status' AND value <> 1
                ) ORDER BY 1"
        ), 'entity_id');
        if (count($this->products) < self::PRODUCTS) {
            throw new RuntimeException('The shop needs ' . self::PRODUCTS . ' simple products in categories.');
        }
    }

    public function connect(): void
    {
        $settings = (require 'app/etc/env.php')['db'];
        $login = $settings['connection']['default'];
        $server = str_starts_with($login['host'], '/') ? 'unix_socket' : 'host';
        $dsn = "mysql:$server={$login['host']};dbname={$login['dbname']}";
        $this->database = new PDO($dsn, $login['username'], $login['password']);
        $this->prefix = $settings['table_prefix'] ?? '';
    }

    /** @param string $pageCaches comma-separated addresses */
    public function prepare(string $pageCaches): void
    {
        $installed = @file_get_contents('app/code/IndexerCoordinator/Probe/etc/di.xml');
        $isCurrent = $installed === file_get_contents(__DIR__ . '/Probe/etc/di.xml');
        Process::run('mkdir', '-p', 'app/code/IndexerCoordinator');
        Process::run('cp', '-r', __DIR__ . '/Probe', 'app/code/IndexerCoordinator');
        if (!$isCurrent || empty((require 'app/etc/config.php')['modules']['IndexerCoordinator_Probe'])) {
            $this->magento('module:enable', 'IndexerCoordinator_Probe');
            $this->magento('setup:upgrade');
            $this->magento('setup:di:compile');
        }
        $this->magento('setup:config:set', '-n', "--http-cache-hosts=$pageCaches");
        $this->configure([
            'system/full_page_cache/caching_application' => '2',
            'web/seo/use_rewrites' => '0',
            self::SHOW_SOLD_OUT => '0',
        ]);
        $this->magento('indexer:set-mode', 'schedule');
    }

    /** @param array<string, string> $settings */
    public function configure(array $settings): void
    {
        foreach ($settings as $path => $value) {
            $this->sql("REPLACE INTO {core_config_data} (path, value) VALUES ('$path', '$value')");
        }
        $this->magento('cache:clean', 'config');
    }

    /** Restores the first products and rebuilds all indexes. A product that is sold out would have no price row. */
    public function reset(int $count = self::PRODUCTS): void
    {
        foreach (range(0, $count - 1) as $product) {
            $this->setPrice($product, 100);
            $this->setName($product, "Product $product");
            $this->setStock($product, 100);
        }
        $this->rebuild();
    }

    /** Rebuilds all indexes, and empties their changelogs. */
    public function rebuild(): void
    {
        $this->sql("DELETE FROM {flag} WHERE flag_code LIKE 'indexer_coordinator_%'");
        $this->sql("UPDATE {mview_state} SET status = 'idle'");
        $this->sql("UPDATE {indexer_state} SET status = 'invalid'");
        // Unlike cron, indexer:reindex ignores the time zones of websites.
        $this->runCronJobs('indexer_reindex_all_invalid');
        $this->cron();
        $this->cleanChangelogs();
    }

    public function cleanChangelogs(): void
    {
        $this->runCronJobs('indexer_clean_all_changelogs');
    }

    /** Runs Magento's index group once, without waiting for the next minute. */
    public function cron(): void
    {
        $this->runCronJobs(...self::INDEX_JOBS);
    }

    /** Like cron(), but in the background. */
    public function startCron(): Process
    {
        $this->schedule(...self::INDEX_JOBS);
        return new Process('cron.log', PHP_BINARY, 'bin/magento', ...self::RUN_CRON);
    }

    public function setPrice(int $product, int $price): void
    {
        $this->setAttribute($product, 'decimal', 'price', "$price");
    }

    public function setName(int $product, string $name): void
    {
        $this->setAttribute($product, 'varchar', 'name', $name);
    }

    public function setStock(int $product, int $quantity): void
    {
        $id = $this->products[$product];
        $this->sql("UPDATE {cataloginventory_stock_item} SET qty = $quantity, is_in_stock = $quantity > 0,
            use_config_manage_stock = 1 WHERE product_id = $id");
        if ($quantity > 0) {
            // With multi-source inventory, saving a product raises this status; the indexer never does.
            $this->sql("UPDATE {cataloginventory_stock_status} SET stock_status = 1 WHERE product_id = $id");
        }
    }

    public function setStatus(string $indexer, string $status): void
    {
        $this->sql("UPDATE {indexer_state} SET status = '$status', updated = UTC_TIMESTAMP()
            WHERE indexer_id = '$indexer'");
    }

    /**
     * Replaces the catalog rule of this name with a discount of 20% for guests, and returns its id.
     *
     * @param array{attribute: string, operator: string, value: string} $condition
     */
    public function replaceRule(string $name, array $condition): int
    {
        $types = 'Magento\CatalogRule\Model\Rule\Condition';
        $all = ['type' => "$types\\Combine", 'aggregator' => 'all', 'value' => '1'];
        $json = addslashes(json_encode($all + ['conditions' => [['type' => "$types\\Product"] + $condition]]));
        $this->sql("DELETE FROM {catalogrule} WHERE name = '$name'");
        $this->sql("INSERT INTO {catalogrule} SET name = '$name', is_active = 1,
            conditions_serialized = '$json', simple_action = 'by_percent', discount_amount = 20");
        $id = (int) $this->database->lastInsertId();
        $this->sql("INSERT INTO {catalogrule_customer_group} VALUES ($id, 0)");
        $this->sql("INSERT INTO {catalogrule_website} SELECT $id, website_id FROM {store_website} WHERE website_id");
        return $id;
    }

    public function usesApplicationLock(): bool
    {
        return !empty((require 'app/etc/env.php')['indexer']['use_application_lock']);
    }

    public function canSuspendIndexers(): bool
    {
        return str_contains(Process::run(PHP_BINARY, 'bin/magento', 'list', '--raw'), 'indexer:set-status');
    }

    /** On the default website, because the others may sell from a stock of their own. */
    public function indexedPrice(int $product): ?int
    {
        foreach (preg_grep('/^catalog_product_index_price/', $this->indexTables()) as $table) {
            $rows = $this->sql('SELECT price FROM {' . $table . '} JOIN {store_website} USING (website_id)'
                . " WHERE is_default AND entity_id = {$this->products[$product]}");
            if ($rows) {
                return (int) $rows[0]['price'];
            }
        }
        return null;
    }

    /** @return list<int> the ids of the products that have this price, or any, in the index */
    public function indexedAt(?int $price = null): array
    {
        $where = $price === null ? '' : "WHERE price = $price";
        $read = fn (string $table): array => $this->sql('SELECT entity_id FROM {' . $table . "} $where");
        $tables = preg_grep('/^catalog_product_index_price/', $this->indexTables());
        return array_column(array_merge(...array_map($read, $tables)), 'entity_id');
    }

    /** Whether all indexers that are not suspended are up to date. */
    public function isSettled(): bool
    {
        $views = $this->sql("SELECT view_id, version_id FROM {mview_state} WHERE mode = 'enabled'
            AND view_id NOT IN (SELECT indexer_id FROM {indexer_state} WHERE status = 'suspended')");
        foreach ($views as ['view_id' => $view, 'version_id' => $version]) {
            if ($this->sql('SELECT 1 FROM {' . $view . '_cl} WHERE version_id > ' . (int) $version . ' LIMIT 1')) {
                return false;
            }
        }
        return !$this->sql("SELECT 1 FROM {indexer_state} WHERE status IN ('invalid', 'working')");
    }

    /** @return list<string> all rows of the index and state tables, and the environment that indexers ran in */
    public function snapshot(): array
    {
        return [
            'environment ' . file_get_contents(self::WORK . '/environment'),
            ...$this->indexRows(),
            ...$this->rows(['indexer_state' => 'indexer_id, status', 'mview_state' => 'view_id, mode, status']),
        ];
    }

    /** @return list<string> */
    public function indexRows(): array
    {
        return $this->rows(array_fill_keys($this->indexTables(), '*'));
    }

    /**
     * Writes a file for import.php, and returns its path.
     *
     * @param list<array<string, mixed>> $rows
     */
    public static function writeCsv(array $rows): string
    {
        $empty = array_fill_keys(array_keys(array_merge(...$rows)), '');
        $file = fopen(self::WORK . '/rows.csv', 'w');
        foreach ([array_keys($empty), ...array_map(fn (array $row) => array_merge($empty, $row), $rows)] as $line) {
            fputcsv($file, $line, escape: '');
        }
        fclose($file);
        return self::WORK . '/rows.csv';
    }

    /**
     * Imports products, and removes the traces by which the nodes would find the import and purge its pages later.
     *
     * @param list<array<string, mixed>> $rows
     * @param string $skus a LIKE pattern
     */
    public function importUnnoticed(array $rows, string $skus): void
    {
        Process::run(PHP_BINARY, __DIR__ . '/import.php', self::writeCsv($rows), 'catalog_product', 'append', '');
        $this->sql("UPDATE {catalog_category_product} JOIN {catalog_product_entity} e ON e.entity_id = product_id
            SET position = product_id WHERE sku LIKE '$skus'");
        $this->sql('DELETE FROM {importexport_importdata}');
        $this->sql("UPDATE {catalog_product_entity} SET updated_at = '2020-01-01' WHERE sku LIKE '$skus'");
        $this->readProducts();
    }

    /** @param list<mixed> ...$calls each has the name of a method of CatalogCalls or OrderCalls, and its arguments */
    public function call(array ...$calls): void
    {
        Process::run(...self::callCommand($calls));
    }

    /**
     * @param list<list<mixed>> $calls
     * @return list<string>
     */
    public static function callCommand(array $calls): array
    {
        return [PHP_BINARY, __DIR__ . '/change-catalog.php', json_encode($calls)];
    }

    /** @return list<array<string, mixed>> */
    public function sql(string $statement): array
    {
        $prefixed = preg_replace('/\{(\w+)}/', $this->prefix . '$1', $statement);
        return $this->database->query($prefixed)->fetchAll(PDO::FETCH_ASSOC);
    }

    private function runCronJobs(string ...$codes): void
    {
        $this->schedule(...$codes);
        $this->magento(...self::RUN_CRON);
    }

    private function schedule(string ...$codes): void
    {
        $this->sql('DELETE FROM {cron_schedule}');
        foreach ($codes as $code) {
            $this->sql("INSERT INTO {cron_schedule} (job_code, scheduled_at) VALUES ('$code', NOW())");
        }
    }

    /**
     * @param array<string, string> $tables the columns to select, by table
     * @return list<string> without generated keys
     */
    private function rows(array $tables): array
    {
        $lines = [];
        foreach ($tables as $table => $columns) {
            foreach ($this->sql("SELECT $columns FROM {" . $table . '}') as $row) {
                unset($row['rule_product_id'], $row['rule_product_price_id']);
                $lines[] = "$table " . json_encode($row);
            }
        }
        return $lines;
    }

    /** @return array<string> */
    private function indexTables(): array
    {
        $unprefixed = fn (array $row): string => substr(current($row), strlen($this->prefix));
        return preg_grep(self::INDEX_TABLES, array_map($unprefixed, $this->sql('SHOW TABLES')));
    }

    private function setAttribute(int $product, string $type, string $code, string $value): void
    {
        // A join in the update would lock more rows than this product's, and serialize concurrent writers.
        $table = '{catalog_product_entity_' . $type . '}';
        $rows = $this->sql("SELECT value_id FROM $table JOIN {eav_attribute} USING (attribute_id)
            WHERE attribute_code = '$code' AND entity_id = " . $this->products[$product]);
        foreach ($rows as ['value_id' => $id]) {
            $this->sql("UPDATE $table SET value = '$value' WHERE value_id = $id");
        }
    }

    public function magento(string ...$arguments): void
    {
        Process::run(PHP_BINARY, 'bin/magento', ...$arguments);
    }
}
