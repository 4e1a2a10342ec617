<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

/** Varnish with Magento's VCL. */
final class Varnish
{
    public readonly string $address;

    public function __construct()
    {
        $this->address = '127.0.0.1:' . Process::freePort();
    }

    /** Starts it in front of a page for each product that shows only its indexed price. */
    public function start(TestShop $shop): void
    {
        $port = Process::freePort();
        new Process('pages.log', PHP_BINARY, '-q', '-S', "127.0.0.1:$port", __DIR__ . '/page.php');
        $this->startBefore($shop, $port);
    }

    /** Starts it in front of the web server at this port. */
    public function startBefore(TestShop $shop, int $port): void
    {
        $work = realpath(TestShop::WORK);
        $shop->magento(
            'varnish:vcl:generate',
            '--export-version=6',
            '--backend-host=127.0.0.1',
            "--backend-port=$port",
            '--access-list=127.0.0.1',
            "--output-file=$work/default.vcl"
        );
        // PHP's web server answers one request at a time, so a health probe may have to wait for a page.
        $rules = file_get_contents("$work/default.vcl");
        file_put_contents("$work/default.vcl", str_replace('.timeout = 2s', '.timeout = 60s', $rules));
        $options = ['-F', '-j', 'none', '-T', 'none', '-n', "$work/varnish", '-f', "$work/default.vcl"];
        new Process('varnish.log', 'varnishd', '-a', $this->address, ...$options);
        $health = "http://$this->address/health_check.php";
        Process::await('Varnish', fn (): bool => @file_get_contents($health) !== false);
    }

    /** Requests a product's page, which is cached from then on. */
    public function price(int $product): int
    {
        return (int) file_get_contents("http://$this->address/$product");
    }
}
