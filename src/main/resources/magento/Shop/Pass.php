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

    /** @param callable(Shop, array<string, mixed>): (self|bool) $task the last pass returns the run's success */
    public static function run(callable $task): never
    {
        Shop::run(static function (Shop $shop) use ($task): bool|int {
            // At this line, the node looks for the database session, so that it can end it if PHP is killed.
            $shop->database->ids('SELECT 1');
            echo "[indexer-coordinator-pass:connected]\n";
            $given = self::option('state');
            $next = $task($shop, $given ? json_decode(gzuncompress(base64_decode($given)), true) : []);
            $report = '[indexer-coordinator-pass:' . (is_bool($next) ? 'last ' . (int) $next : $next->request()) . ']';
            if ($flag = self::option('flag')) {
                // The node reads this copy if a wrapper hides the output.
                $shop->database->setFlag($flag, [self::option('pass') => $report]);
            }
            echo "$report\n";
            return is_bool($next) ? $next : self::UNFINISHED;
        });
    }

    private function request(): string
    {
        $state = base64_encode(gzcompress(json_encode($this->state, JSON_THROW_ON_ERROR)));
        return sprintf('next %d %d %s', $this->followsProgress, $this->delay, $state);
    }

    private static function option(string $name): string
    {
        return (string) current(preg_filter("/^--$name=/", '', $_SERVER['argv']));
    }
}
