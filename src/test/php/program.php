<?php
/**
 * A program that does with Magento's locks what it is told, a line each, and answers by JSON; around the real module, with as much of
 * Magento as that needs. php program.php SOCKET [defaults]; with_own is off unless the defaults are requested.
 */

namespace Magento\Framework\Lock {
    interface LockManagerInterface
    {
        public function lock(string $name, int $timeout = -1): bool;
        public function unlock(string $name): bool;
        public function isLocked(string $name): bool;
    }

    /** The provider that the shop has: files, which exclude the same name of the same process too, as Magento's do. */
    class Proxy implements LockManagerInterface
    {
        private array $files = [];

        public function lock(string $name, int $timeout = -1): bool
        {
            $file = fopen($GLOBALS['argv'][1] . '-' . $name, 'c');
            return flock($file, LOCK_EX | LOCK_NB) && $this->files[$name] = $file;
        }

        public function unlock(string $name): bool
        {
            $had = isset($this->files[$name]);
            unset($this->files[$name]);
            return $had;
        }

        public function isLocked(string $name): bool
        {
            return !flock(fopen($GLOBALS['argv'][1] . '-' . $name, 'c'), LOCK_EX | LOCK_NB);
        }
    }
}

namespace Magento\Framework\App {
    class DeploymentConfig
    {
        public bool $installed = true;

        public function get(string $key, $default = null)
        {
            return ['indexer_coordinator/socket' => $GLOBALS['argv'][1], 'indexer_coordinator/with_own' => isset($GLOBALS['argv'][2]) ? null : false][$key] ?? $default;
        }

        public function isDbAvailable(): bool
        {
            return $this->installed;
        }
    }
}

namespace Psr\Log {
    class LoggerInterface
    {
        public function warning(string $message): void
        {
            file_put_contents($GLOBALS['argv'][1] . '.log', "$message\n", FILE_APPEND);
        }
    }
}

namespace {
    use IndexerCoordinator\Locks\{Door, Locks, Settings};

    spl_autoload_register(fn ($class) => require __DIR__ . '/../../main/php/' . basename(strtr($class, '\\', '/')) . '.php');
    $env = new Magento\Framework\App\DeploymentConfig();
    $settings = new Settings($env);
    $door = new Door($settings, new Psr\Log\LoggerInterface());
    $own = new Magento\Framework\Lock\Proxy();
    $locks = new Locks($own, $settings, $door);

    while ($line = fgets(STDIN)) {
        $words = explode(' ', trim($line));
        echo json_encode(match ($words[0]) {
            'lock' => $locks->lock($words[1], (int)$words[2]),
            'unlock' => $locks->unlock($words[1]),
            'isLocked' => $locks->isLocked($words[1]),
            'lockOwn' => $own->lock($words[1], 0),
            'unlockOwn' => $own->unlock($words[1]),
            'holds' => $door->holds($words[1]),
            'count' => (function () use ($locks, $door, $words) { // for ever; in the second file every number, as soon as it stands in the first
                while (true) {
                    if (!$locks->lock('CRON_counter', 10)) {
                        usleep(100000);
                        continue;
                    }
                    $next = 1 + (int)file_get_contents($words[1]);
                    usleep(1000);
                    if ($door->holds('CRON_counter')) {
                        file_put_contents($words[1] . getmypid(), $next);
                        rename($words[1] . getmypid(), $words[1]);
                        file_put_contents($words[2], "php $next\n", FILE_APPEND);
                    }
                    $locks->unlock('CRON_counter');
                }
            })(),
            'setup' => !$env->installed = false,
            'fork' => (function () use ($locks, $words) { // a child frees what it did not lock, and ends
                $child = pcntl_fork();
                if (!$child) {
                    exit($locks->unlock($words[1]) ? 1 : 0);
                }
                pcntl_waitpid($child, $status);
                return pcntl_wexitstatus($status) === 0;
            })(),
        }), "\n";
    }
}
