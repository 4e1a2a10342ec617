<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Extension;

use IndexerCoordinator\Cron\Purge\CachePurger;
use IndexerCoordinator\Cron\Shop\CronLocks;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Cron\Model\Schedule;
use Magento\Framework\App\Config\ScopeConfigInterface;
use Magento\Framework\Exception\CronException;
use Magento\Framework\Lock\LockManagerInterface;
use RuntimeException;
use Throwable;

/** The jobs that extensions add to the index group. All times are Unix timestamps of whole minutes. */
final class ExtensionJobs
{
    private const FLAG = 'jobs';
    private const MINUTE = 60;
    /** A job that became due while another job was running still starts, up to this many seconds late. */
    private const MAX_DELAY = 3600;
    private const LOOKAHEAD = 600;

    private int $now;

    public function __construct(private Shop $shop)
    {
        $this->now = intdiv((int) $_SERVER['REQUEST_TIME'], self::MINUTE) * self::MINUTE;
    }

    /** Returns a time before which no job is due, or null if there are no scheduled jobs. */
    public function nextDue(): ?int
    {
        $minutes = range($this->now, $this->now + self::LOOKAHEAD, self::MINUTE);
        $due = [];
        foreach ($this->expressions() as $expression) {
            try {
                $due[] = $this->firstMatch($expression, $minutes) ?? max($minutes);
            } catch (CronException) {
                return $this->now; // runDue() reports the invalid expression.
            }
        }
        return $due ? min($due) : null;
    }

    /** Runs each due job once, and returns whether all of them succeeded. */
    public function runDue(): bool
    {
        $expressions = $this->expressions();
        $handled = array_intersect_key($this->shop->database->flag(self::FLAG), $expressions);
        $succeeded = true;
        foreach ($expressions as $code => $expression) {
            $earliest = isset($handled[$code]) ? $handled[$code] + self::MINUTE : $this->now;
            if ($earliest > $this->now) {
                continue;
            }
            // Recorded first: like cron, a takeover does not repeat a job that has already started.
            $handled[$code] = $this->now;
            $this->shop->database->setFlag(self::FLAG, $handled);
            try {
                $minutes = range($this->now, max($earliest, $this->now - self::MAX_DELAY), self::MINUTE);
                $due = $this->firstMatch($expression, $minutes);
                if ($due !== null) {
                    $this->run($code, $due);
                }
            } catch (Throwable $error) {
                $this->shop->report($code, $error);
                $succeeded = false;
            }
        }
        return $succeeded;
    }

    private function run(string $code, int $due): void
    {
        $name = CronLocks::nameOf($code);
        $locks = $this->shop->objects->get(LockManagerInterface::class);
        if (!$locks->lock($name, 0)) {
            throw new RuntimeException("not started, because another process holds its lock $name");
        }
        try {
            $this->shop->runJob($code, $due);
            echo "$code: succeeded\n";
        } finally {
            $locks->unlock($name);
            (new CachePurger($this->shop))->purge();
        }
    }

    /** @return array<string, string> cron expressions by job code */
    private function expressions(): array
    {
        $standard = array_flip([Shop::UPDATE_VIEWS, Shop::REINDEX_INVALID, Shop::CLEAN_CHANGELOGS]);
        $settings = $this->shop->objects->get(ScopeConfigInterface::class);
        $expressions = [];
        foreach (array_diff_key($this->shop->jobs(), $standard) as $code => $job) {
            $configured = isset($job['config_path']) ? $settings->getValue($job['config_path'], 'store') : null;
            $expressions[$code] = (string) ($configured ?: $job['schedule'] ?? '');
        }
        return array_filter($expressions);
    }

    /** @param list<int> $minutes */
    private function firstMatch(string $expression, array $minutes): ?int
    {
        $schedule = $this->shop->objects->create(Schedule::class)->setCronExpr($expression);
        foreach ($minutes as $minute) {
            if ($schedule->setScheduledAt($minute)->trySchedule()) {
                return $minute;
            }
        }
        return null;
    }
}
