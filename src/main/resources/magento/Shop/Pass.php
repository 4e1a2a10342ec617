<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Shop;

/**
 * One process of a run. Magento and its extensions keep state for the life of a process, so work that cron would leave
 * to its next process needs a new pass, which the node starts (Passes.java).
 */
final class Pass
{
    /** The exit code before a further pass. It is not 0, in case the report does not reach the node. */
    private const UNFINISHED = 75;

    /**
     * Describes the next pass.
     *
     * @param array<string, mixed> $state must stay small, because it is printed in one line
     * @param int $delay in seconds
     */
    public function __construct(private array $state, private bool $followsProgress, private int $delay = 0)
    {
    }

    /** @param callable(Shop, array<string, mixed>, PassReport): (self|bool) $task the last pass returns its success */
    public static function run(callable $task): never
    {
        Shop::run(static function (Shop $shop) use ($task): bool|int {
            // At this line, the node looks for the database session, so that it can end it if PHP is killed.
            $shop->database->ids('SELECT 1');
            echo "[indexer-coordinator-pass:connected]\n";
            $report = new PassReport($shop->database, self::option('flag'), self::option('pass'));
            Shop::onShutdown($report->sendIfDying(...));
            (new DeadSessions($shop))->replace(self::listOption('locks'));
            $given = self::option('state');
            $next = $task($shop, $given ? json_decode(gzuncompress(base64_decode($given)), true) : [], $report);
            if (is_bool($next)) {
                $report->send('last ' . (int) $next);
                return $next;
            }
            $report->send($next->request());
            return self::UNFINISHED;
        });
    }

    private function request(): string
    {
        $state = base64_encode(gzcompress(json_encode($this->state, JSON_THROW_ON_ERROR)));
        return sprintf('next %d %d %s', $this->followsProgress, $this->delay, $state);
    }

    /** The value of the argument --NAME=VALUE, or an empty string. */
    public static function option(string $name): string
    {
        return (string) current(preg_filter("/^--$name=/", '', $_SERVER['argv']));
    }

    /** @return list<string> the values of the argument --NAME=VALUE,... */
    public static function listOption(string $name): array
    {
        return preg_split('/,/', self::option($name), flags: PREG_SPLIT_NO_EMPTY);
    }
}
