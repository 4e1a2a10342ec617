<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\Process;
use IndexerCoordinator\Check\TestShop;
use IndexerCoordinator\Check\Varnish;
use RuntimeException;

/** The real storefront, behind Magento's built-in page cache or Varnish. */
final class PageCache
{
    public const BUILT_IN = 'built-in';
    public const VARNISH = 'varnish';

    private string $backend;
    private string $frontend;
    private Process $server;

    public function __construct(private TestShop $shop, private Varnish $varnish)
    {
        $port = Process::freePort();
        $this->backend = "127.0.0.1:$port";
        // A server is much faster with OPcache in memory than with the file cache that suits commands.
        $php = [PHP_BINARY, '-q', '-d', 'opcache.file_cache_only=0', '-d', 'opcache.file_cache='];
        $command = [...$php, '-S', $this->backend, '-t', 'pub', __DIR__ . '/../render.php'];
        $this->server = new Process('pages.log', ...$command);
        $shop->magento('cache:enable', 'full_page', 'block_html');
        $shop->configure(['web/url/redirect_to_base' => '0']);
        $varnish->startBefore($shop, $port);
    }

    /** Switches the shop to this cache, and empties it. */
    public function reset(string $cache): void
    {
        [$application, $this->frontend] = match ($cache) {
            self::BUILT_IN => ['1', $this->backend],
            self::VARNISH => ['2', $this->varnish->address],
        };
        $this->shop->configure(['system/full_page_cache/caching_application' => $application]);
        $this->shop->magento('cache:clean', 'full_page', 'block_html');
    }

    /** Requests a page, and verifies that it is cached from then on. */
    public function warm(Page $page): Content
    {
        $content = $this->visit($page);
        if ($content->isEmpty()) {
            throw new RuntimeException("$page->path shows $content before the fault.");
        }
        // Each render has its own form key.
        if ($this->visit($page)->html !== $content->html) {
            throw new RuntimeException("$page->path is not cached.");
        }
        return $content;
    }

    public function visit(Page $page): Content
    {
        return new Content(...$this->requestThroughCache($page));
    }

    /** Visits a page. The result changes with each render, because each has its own form key. */
    public function digest(Page $page): string
    {
        [$status, $html] = $this->requestThroughCache($page);
        if ($status !== 200) {
            throw new RuntimeException("$page->path has the HTTP status $status.");
        }
        return md5($html);
    }

    /**
     * @param array<string, Page> $pages
     * @return array<string, string> for the pages that differ from an uncached render, both contents
     */
    public function staleAmong(array $pages): array
    {
        $stale = [];
        foreach ($pages as $name => $page) {
            [$cached, $uncached] = [$this->visit($page), $this->render($page)];
            if (!$cached->equals($uncached)) {
                $stale[$name] = "    cached:   $cached\n    uncached: $uncached\n";
            }
        }
        return $stale;
    }

    /** The CPU time of the PHP that serves the pages. */
    public function cpuSeconds(): float
    {
        return $this->server->cpuSeconds()[0];
    }

    /** @return array{int, string} */
    private function requestThroughCache(Page $page): array
    {
        // The test module's Visits plugin waits for this lock.
        $lock = fopen(TestShop::WORK . '/visit', 'c');
        flock($lock, LOCK_EX);
        try {
            return self::request($this->frontend, $page);
        } finally {
            fclose($lock);
        }
    }

    /** Neither reads nor fills the page and block caches. */
    public function render(Page $page): Content
    {
        return new Content(...self::request($this->backend, $page, 'X-Uncached: 1'));
    }

    /** @return array{int, string} the status and the body */
    private static function request(string $address, Page $page, string ...$headers): array
    {
        $request = curl_init("http://$address/index.php/$page->path");
        curl_setopt_array($request, [
            CURLOPT_HTTPHEADER => $headers,
            CURLOPT_PROXY => '',
            CURLOPT_RETURNTRANSFER => true,
            CURLOPT_TIMEOUT => 240,
        ]);
        $html = curl_exec($request);
        if ($html === false) {
            throw new RuntimeException("Cannot request $page->path: " . curl_error($request));
        }
        return [curl_getinfo($request, CURLINFO_RESPONSE_CODE), $html];
    }
}
