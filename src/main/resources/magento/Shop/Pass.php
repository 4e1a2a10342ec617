<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Shop;

/**
 * One process of a run. Magento and its extensions keep state for the life of a process, so work that cron would leave
 * to its next process needs a new pass, which the node starts (Passes.java).
 */
final class Pass
{
    /** The exit code before a further pass. It is not 0, in case a wrapper hides the output from the node. */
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
            echo "[indexer-coordinator:connected]\n";
            $given = current(preg_filter('/^--state=/', '', $_SERVER['argv']));
            $next = $task($shop, $given ? json_decode(gzuncompress(base64_decode($given)), true) : []);
            if (is_bool($next)) {
                echo "[indexer-coordinator:last]\n";
                return $next;
            }
            $state = base64_encode(gzcompress(json_encode($next->state, JSON_THROW_ON_ERROR)));
            printf("[indexer-coordinator:next %d %d %s]\n", $next->followsProgress, $next->delay, $state);
            return self::UNFINISHED;
        });
    }
}
