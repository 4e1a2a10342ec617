<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Shop;

use Magento\Cron\Model\ConfigInterface as CronConfig;
use Magento\Cron\Model\Schedule;
use Magento\Framework\App\AreaList;
use Magento\Framework\App\Bootstrap;
use Magento\Framework\App\Config\ScopeConfigInterface;
use Magento\Framework\App\DeploymentConfig;
use Magento\Framework\App\ErrorHandler;
use Magento\Framework\App\State;
use Magento\Framework\Event\ManagerInterface as Events;
use Magento\Framework\Indexer\ConfigInterface as IndexerConfig;
use Magento\Framework\Indexer\IndexerInterface;
use Magento\Framework\ObjectManager\ConfigLoaderInterface;
use Magento\Framework\ObjectManagerInterface;
use Magento\Framework\Stdlib\DateTime\DateTime;
use Psr\Log\LoggerInterface;
use RuntimeException;
use Throwable;

/** A Magento application in the environment that cron:run gives its jobs. */
final class Shop
{
    public const UPDATE_VIEWS = 'indexer_update_all_views';
    public const REINDEX_INVALID = 'indexer_reindex_all_invalid';
    public const CLEAN_CHANGELOGS = 'indexer_clean_all_changelogs';

    private const SHUTDOWN_RESERVE_BYTES = 2 * 1024 * 1024;

    public readonly Database $database;

    private function __construct(public readonly ObjectManagerInterface $objects)
    {
        $this->database = new Database($objects);
    }

    /**
     * Starts Magento, runs a task and exits.
     *
     * @param callable(self): (bool|int) $task returns whether it succeeded, or an exit code
     */
    public static function run(callable $task): never
    {
        // An extension that calls exit must not look like a success.
        $isFinished = false;
        self::onShutdown(static function () use (&$isFinished): void {
            if (!$isFinished) {
                echo "PHP exited before the work was complete.\n";
                // Registered now so that Magento's own shutdown functions run first.
                register_shutdown_function(static fn () => exit(255));
            }
        });
        set_error_handler([new ErrorHandler(), 'handler']);
        $parameters = ['MAGE_RUN_CODE' => 'admin', 'custom_entry_point' => true] + $_SERVER;
        $objects = Bootstrap::create(BP, $parameters)->getObjectManager();
        // A requested rebuild replaces indexer:reindex, which ignores this setting.
        if (!$objects->get(DeploymentConfig::class)->get('cron/enabled', 1) && !Pass::listOption('rebuild')) {
            echo "Cron is disabled.\n";
            $isFinished = true;
            exit(0);
        }
        $objects->get(State::class)->setAreaCode('crontab');
        $objects->configure($objects->get(ConfigLoaderInterface::class)->load('crontab'));
        $objects->get(AreaList::class)->getArea('crontab')->load('translate');
        $result = $task(new self($objects));
        $isFinished = true;
        exit(is_int($result) ? $result : (int) !$result);
    }

    /** Runs a function when this process exits, even for lack of memory. Forked workers do not run it. */
    public static function onShutdown(callable $work): void
    {
        $process = getmypid();
        $reserve = str_repeat(' ', self::SHUTDOWN_RESERVE_BYTES);
        register_shutdown_function(static function () use ($work, $process, &$reserve): void {
            $reserve = null;
            if ($process === getmypid()) {
                $work();
            }
        });
    }

    /** @return array<string, array<string, mixed>> the enabled indexers by id, in execution order */
    public function indexers(): array
    {
        return $this->objects->get(IndexerConfig::class)->getIndexers();
    }

    /** Loads an indexer with its current state. Magento's registry would return a cached one. */
    public function indexer(string $id): IndexerInterface
    {
        return $this->objects->create(IndexerInterface::class)->load($id);
    }

    /** @return list<string> the indexers that a view belongs to; usually one */
    public function indexersOf(string $view): array
    {
        return array_keys(array_filter($this->indexers(), fn (array $indexer): bool => $indexer['view_id'] === $view));
    }

    /** @return list<string> an indexer and those that share its index, which Magento rebuilds along with it */
    public function sharingIndex(string $id): array
    {
        $shared = $this->indexers()[$id]['shared_index'] ?? null;
        $shares = fn (array $indexer): bool => ($indexer['shared_index'] ?? null) === $shared;
        return $shared ? array_keys(array_filter($this->indexers(), $shares)) : [$id];
    }

    public function isRebuilding(string $id): bool
    {
        $statuses = array_map(fn (string $id): string => $this->indexer($id)->getStatus(), $this->sharingIndex($id));
        return in_array('working', $statuses, true);
    }

    /** Invalidates one indexer if it is valid. Magento's invalidate() would also reset its neighbors. */
    public function invalidate(string $id): void
    {
        $indexer = $this->indexer($id);
        if ($indexer->isValid()) {
            $indexer->getState()->setStatus('invalid')->save();
        }
    }

    public function hasMultiSourceInventory(): bool
    {
        return isset($this->indexers()['inventory']);
    }

    /** Whether the storefront lists sold-out products, which then keep their prices. */
    public function showsSoldOut(): bool
    {
        return (bool) $this->objects->get(ScopeConfigInterface::class)
            ->getValue('cataloginventory/options/show_out_of_stock');
    }

    /** An SQL expression for a setting of the stock item named "item": its own value, or else the shop's. */
    public function stockOption(string $name): string
    {
        $default = $this->objects->get(ScopeConfigInterface::class)->getValue("cataloginventory/item_options/$name");
        return "IF(item.use_config_$name, " . (float) $default . ", item.$name)";
    }

    /** Removes the "working" status that our own interrupted update has left on a view. */
    public function resetView(string $view): void
    {
        $sql = "UPDATE {mview_state} SET status = 'idle' WHERE view_id = ? AND status = 'working'";
        $this->database->execute($sql, [$view]);
    }

    /** Drops a table that a killed update or rebuild of a view has left. A failure is only reported. */
    public function dropLeftover(string $view, string $table): void
    {
        try {
            $this->database->execute("DROP TABLE IF EXISTS `$table`");
            echo "$view: dropped the leftover table $table\n";
        } catch (Throwable $error) {
            $this->report("$view: cannot drop the leftover table $table", $error);
        }
    }

    /** The current Unix time. */
    public function now(): int
    {
        return $this->objects->get(DateTime::class)->gmtTimestamp();
    }

    /** @return array<string, array<string, string>> the jobs of the index group by code */
    public function jobs(): array
    {
        return $this->objects->get(CronConfig::class)->getJobs()['index'] ?? [];
    }

    /**
     * Calls a job as crontab.xml declares it, so that preferences and plugins apply.
     *
     * @param array<string, object> $arguments replace constructor arguments of the job's class
     */
    public function runJob(string $code, int $scheduledAt, array $arguments = []): void
    {
        $job = $this->jobs()[$code] ?? [];
        if (!isset($job['instance'], $job['method'])) {
            throw new RuntimeException("The cron job $code has no instance and method in the index group.");
        }
        $schedule = $this->objects->create(Schedule::class)
            ->setJobCode($code)
            ->setStatus('running')
            ->setScheduledAt(gmdate('Y-m-d H:i:00', $scheduledAt))
            ->setExecutedAt(gmdate('Y-m-d H:i:s'));
        $this->objects->get(Events::class)->dispatch('cron_job_run', ['job_name' => "cron/index/$code"]);
        CatalogCaches::clear($this->objects);
        try {
            $this->objects->create($job['instance'], $arguments)->{$job['method']}($schedule);
            if ($this->database->isInTransaction()) {
                throw new RuntimeException('The job left a transaction open, which is now rolled back.');
            }
        } catch (Throwable $error) {
            $this->database->rollBack();
            throw $error;
        }
    }

    /** Writes an error to the run's output and to Magento's log. */
    public function report(string $subject, Throwable $error): void
    {
        printf("%s: error: %s\n", $subject, self::describe($error));
        $this->objects->get(LoggerInterface::class)->critical($error);
    }

    /** The messages of an error and its causes. */
    public static function describe(Throwable $error): string
    {
        $messages = [];
        for ($cause = $error; $cause !== null; $cause = $cause->getPrevious()) {
            // Magento's database errors already quote their cause.
            if (!str_contains(implode(': ', $messages), $cause->getMessage())) {
                $messages[] = $cause->getMessage();
            }
        }
        return implode(': ', $messages);
    }

    /** The classes, messages and traces of an error and its causes, for matching. */
    public static function fullText(Throwable $error): string
    {
        // A Throwable's string includes its causes. Magento_DataExporter collects them in a list.
        $errors = [$error, ...(method_exists($error, 'getErrors') ? (array) $error->getErrors() : [])];
        return implode("\n", array_filter($errors, fn (mixed $cause): bool => $cause instanceof Throwable));
    }

    /** Prepares a message for a record. A record is JSON, and an error can quote binary data. */
    public static function printable(string $message, int $maxBytes): string
    {
        return preg_replace('/[^ -~]+/', ' ', substr($message, 0, $maxBytes));
    }
}
