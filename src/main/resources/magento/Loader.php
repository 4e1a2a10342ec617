<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

// phpcs:disable PSR1.Methods.CamelCapsMethodName -- PHP prescribes the method names of a stream wrapper

/**
 * Runs this package from the command line, so that nothing is installed in the shop. PhpPackage.java passes this class
 * to php -r, with the arguments FILE... -- [ARGUMENT]... Each FILE is a path, a line break and the file's source,
 * compressed and in Base64. The classes before a file are its compression dictionary.
 *
 * The files are included through a stream wrapper, because an error in eval() would not name its file.
 */
final class Loader
{
    private const SCHEME = 'indexer-coordinator';
    private const DICTIONARY_BYTES = 32768;

    /** @var array<string, string> by path */
    private static array $sources = [];

    /** @var resource|null set by PHP */
    public mixed $context = null;
    private string $unread = '';

    /** Takes the files from the arguments, and loads their classes on demand. */
    public static function install(): void
    {
        [$program, $arguments] = [$_SERVER['argv'][0], array_slice($_SERVER['argv'], 1)];
        $classes = '';
        while (($file = array_shift($arguments) ?? '--') !== '--') {
            [$path, $source] = explode("\n", $file, 2) + [1 => ''];
            $inflater = inflate_init(ZLIB_ENCODING_DEFLATE, ['dictionary' => $classes]);
            self::$sources[$path] = (string) inflate_add($inflater, base64_decode($source), ZLIB_FINISH);
            if (str_contains($path, '/')) {
                $classes = substr($classes . self::$sources[$path], -self::DICTIONARY_BYTES);
            }
        }
        $GLOBALS['argv'] = $_SERVER['argv'] = [$program, ...$arguments];
        $GLOBALS['argc'] = $_SERVER['argc'] = count($_SERVER['argv']);

        if (function_exists('stream_wrapper_register')) {
            stream_wrapper_register(self::SCHEME, self::class);
        }
        spl_autoload_register(static function (string $class): void {
            $path = strtr(substr($class, strlen(__NAMESPACE__ . '\\')), '\\', '/') . '.php';
            if (str_starts_with($class, __NAMESPACE__) && isset(self::$sources[$path])) {
                self::run($path);
            }
        });
    }

    public static function run(string $path): void
    {
        if (function_exists('stream_wrapper_register')) {
            require self::SCHEME . "://$path";
        } else {
            eval(substr(self::$sources[$path], strlen('<?php'))); // The host has disabled that function.
        }
    }

    public function stream_open(string $url): bool
    {
        $this->unread = self::$sources[substr($url, strlen(self::SCHEME . '://'))] ?? '';
        return $this->unread !== '';
    }

    public function stream_read(int $bytes): string
    {
        [$chunk, $this->unread] = [substr($this->unread, 0, $bytes), substr($this->unread, $bytes)];
        return $chunk;
    }

    public function stream_eof(): bool
    {
        return $this->unread === '';
    }

    /** @return array<string, int> */
    public function stream_stat(): array
    {
        return [];
    }

    /** An error reporter may look for the files of a stack trace. */
    public function url_stat(): bool
    {
        return false;
    }

    public function stream_set_option(): bool
    {
        return false;
    }
}
