<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use RuntimeException;

/** A child process that is stopped when the check exits. */
final class Process
{
    /** How many seconds await() waits by default. */
    public const PATIENCE = 240;

    /** Its CPU time, once exitCode() has returned a code. */
    public float $usedSeconds = 0.0;

    /** @var resource */
    private $handle;

    public function __construct(string $log, string ...$command)
    {
        $output = ['file', TestShop::WORK . "/$log", 'a'];
        $this->handle = proc_open($command, [['null'], $output, $output], $pipes);
        register_shutdown_function($this->stop(...));
    }

    /** Runs a command to completion and returns its output. */
    public static function run(string ...$command): string
    {
        exec(implode(' ', array_map('escapeshellarg', $command)) . ' 2>&1', $lines, $status);
        if ($status !== 0) {
            throw new RuntimeException(implode(' ', $command) . " exited with $status:\n" . implode("\n", $lines));
        }
        return implode("\n", $lines);
    }

    /**
     * Runs one of the check's scripts, and returns its exit code.
     *
     * @param callable(): mixed $tick called repeatedly in the meantime
     */
    public static function script(callable $tick, string $script, string ...$arguments): int
    {
        $process = new self('changes.log', PHP_BINARY, __DIR__ . "/$script", ...$arguments);
        return $process->wait($tick);
    }

    /**
     * Returns the exit code.
     *
     * @param callable(): mixed $tick called repeatedly in the meantime
     */
    public function wait(callable $tick): int
    {
        while (($exitCode = $this->exitCode()) === null) {
            $tick();
            usleep(200000);
        }
        return $exitCode;
    }

    public static function await(string $what, callable $condition, int $seconds = self::PATIENCE): void
    {
        for ($deadline = time() + $seconds; !$condition(); usleep(200000)) {
            if (time() > $deadline) {
                throw new RuntimeException("Timed out waiting for $what.");
            }
        }
    }

    public static function freePort(): int
    {
        return (int) explode(':', stream_socket_get_name(stream_socket_server('tcp://127.0.0.1:0'), false))[1];
    }

    public function isRunning(): bool
    {
        return proc_get_status($this->handle)['running'];
    }

    /** Null while it is running. PHP reports the code only once. */
    public function exitCode(): ?int
    {
        // The kernel adds a child's time when the child is reaped.
        $before = self::cpuSecondsOf('self')[1];
        $status = proc_get_status($this->handle);
        $this->usedSeconds += self::cpuSecondsOf('self')[1] - $before;
        return $status['running'] ? null : $status['exitcode'];
    }

    public function stop(int $signal = SIGTERM): void
    {
        if (is_resource($this->handle)) {
            proc_terminate($this->handle, $signal);
            proc_close($this->handle);
        }
    }

    /** @return array{float, float} CPU seconds of the process, and of its finished children */
    public function cpuSeconds(): array
    {
        return self::cpuSecondsOf((string) proc_get_status($this->handle)['pid']);
    }

    /** The CPU time of all processes of these programs on this machine. */
    public static function cpuSecondsOfPrograms(string ...$programs): float
    {
        $matches = fn (string $file): bool => in_array(trim((string) @file_get_contents($file)), $programs, true);
        $files = array_filter(glob('/proc/[0-9]*/comm'), $matches);
        if (!$files) {
            throw new RuntimeException(implode(' or ', $programs) . ' must run on this machine.');
        }
        $own = fn (string $file): float => self::cpuSecondsOf(basename(dirname($file)))[0];
        return array_sum(array_map($own, $files));
    }

    /** @return array{float, float} */
    private static function cpuSecondsOf(string $pid): array
    {
        $fields = explode(' ', file_get_contents("/proc/$pid/stat"));
        return [array_sum(array_slice($fields, 13, 2)) / 100.0, array_sum(array_slice($fields, 15, 2)) / 100.0];
    }
}
