<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use RuntimeException;

/** Two nodes of the shop, and their Redis. */
final class Nodes
{
    private const RECOMMENDED = ['watchSpacing' => '15s', 'opcache' => true, 'monitorCron' => true];

    /** The choices of the variable SETTINGS. */
    public const SETTINGS = [
        'defaults' => [],
        'recommended' => self::RECOMMENDED,
        'listings' => ['keepUnchangedListings' => true],
        'economical' => self::RECOMMENDED + ['keepUnchangedListings' => true],
    ];

    /** @var array<string, mixed> further keys of the section "magento", for the nodes that start from now on */
    public array $settings = [];
    /** Their MAGE_INDEXER_THREADS_COUNT. */
    public int $threads = 1;

    /** @var array<string, Process> */
    private array $running = [];
    private int $redisPort;
    private Process $redis;

    public function __construct(private string $launcher)
    {
        $this->redisPort = Process::freePort();
        $options = ['--bind', '127.0.0.1', '--port', "$this->redisPort", '--save', ''];
        $this->redis = new Process('redis.log', 'redis-server', ...$options);
    }

    /** @param list<string> $names the nodes to start, unless they are running */
    public function start(array $names = ['web1', 'web2']): void
    {
        $ports = [];
        foreach (array_diff($names, array_keys($this->running)) as $name) {
            $ports[$name] = Process::freePort();
            $file = TestShop::WORK . "/$name.yaml";
            file_put_contents($file, json_encode([
                'node' => $name,
                'http' => ['port' => $ports[$name], 'token' => bin2hex(random_bytes(16))],
                'redis' => ['uris' => ["redis://127.0.0.1:$this->redisPort"], 'waitAfterStart' => false],
                'magento' => $this->magentoSection(),
            ] + $this->optionalSections($name), JSON_UNESCAPED_SLASHES));
            $this->running[$name] = new Process("$name.log", $this->launcher, '-c', $file, 'run');
        }
        foreach ($ports as $name => $port) {
            Process::await($name, fn () => @file_get_contents("http://127.0.0.1:$port/health/ready") !== false);
        }
    }

    /** Sends a signal to the node that is running index_cron. */
    public function stopHolder(int $signal): void
    {
        $name = explode(':', $this->redis('GET', 'indexer_lock:index_cron'))[0];
        $this->running[$name]->stop($signal);
        unset($this->running[$name]);
    }

    public function stop(int $signal = SIGTERM): void
    {
        array_map(fn (Process $node) => $node->stop($signal), $this->running);
        $this->running = [];
    }

    /** Without watch, a scheduled run of index_cron makes the nodes skip its trigger, which is then repeated. */
    public function trigger(string $job, string ...$options): void
    {
        Process::await("a run of $job", function () use ($job, $options): bool {
            try {
                $this->command('trigger', $job, ...$options);
                return true;
            } catch (RuntimeException $failure) {
                return str_contains($failure->getMessage(), "$job: skipped: held") ? false : throw $failure;
            }
        });
    }

    /** The checks kill nodes on purpose, and the warning about a past crash stays for an hour. */
    public function areHealthy(): bool
    {
        return array_diff(array_column($this->problems(), 'kind'), ['node-crashed']) === [];
    }

    /** @return list<array<string, mixed>> */
    public function problems(): array
    {
        return json_decode($this->command('status', '--json'), true)['problems'];
    }

    public function command(string ...$arguments): string
    {
        return Process::run($this->launcher, '-c', $this->configuration(), ...$arguments);
    }

    public function startCommand(string ...$arguments): Process
    {
        return new Process('commands.log', $this->launcher, '-c', $this->configuration(), ...$arguments);
    }

    /** The number of index_cron runs that have started so far. */
    public function runs(): int
    {
        return preg_match_all('/lock-won.* indexer=index_cron /', self::logs());
    }

    /** How often the nodes have deferred a rebuild or waited, because a different process was rebuilding. */
    public function deferrals(): int
    {
        return preg_match_all('/deferred, because another process holds|waiting for another process/', self::logs());
    }

    /** @return list<int> the sizes of the slices that have ended so far */
    public function slices(): array
    {
        preg_match_all('/slice \d+: (\d+) indexed/', self::logs(), $sizes);
        return array_map('intval', $sizes[1]);
    }

    public function areIdle(): bool
    {
        return $this->redis('KEYS', 'indexer_lock:*') === '';
    }

    /** @return array{float, float} CPU seconds of the nodes with their Redis, and of their jobs */
    public function cpuSeconds(): array
    {
        $times = array_map(fn (Process $each): array => $each->cpuSeconds(), [$this->redis, ...$this->running]);
        return [array_sum(array_column($times, 0)), array_sum(array_column($times, 1))];
    }

    /** @return array<string, mixed> */
    private function magentoSection(): array
    {
        $section = ['root' => getcwd()] + $this->settings;
        $watch = getenv('WATCH') ?: '1s';
        return $watch === 'off' ? $section : $section + ['watch' => $watch];
    }

    /** @return array<string, mixed> */
    private function optionalSections(string $node): array
    {
        $sections = [];
        if ($this->threads > 1) {
            $sections['defaults'] = ['env' => ['MAGE_INDEXER_THREADS_COUNT' => "$this->threads"]];
        }
        // Both nodes use one copy of the shop, so one of them serves the lock module.
        if ($node === 'web1' && !empty((require 'app/etc/config.php')['modules']['IndexerCoordinator_Locks'])) {
            $socket = (require 'app/etc/env.php')['indexer_coordinator']['socket']
                ?? throw new RuntimeException('Set indexer_coordinator/socket in app/etc/env.php to an unused path.');
            $sections['door'] = ['socket' => $socket];
        }
        return $sections;
    }

    private function configuration(): string
    {
        return TestShop::WORK . '/' . array_key_first($this->running) . '.yaml';
    }

    private static function logs(): string
    {
        return implode('', array_map('file_get_contents', glob(TestShop::WORK . '/web?.log')));
    }

    private function redis(string ...$command): string
    {
        return Process::run('redis-cli', '-p', "$this->redisPort", ...$command);
    }
}
