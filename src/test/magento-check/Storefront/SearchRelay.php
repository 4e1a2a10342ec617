<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use IndexerCoordinator\Check\Process;
use IndexerCoordinator\Check\SearchEngine;
use IndexerCoordinator\Check\TestShop;

/** Carries the shop's connections to its search engine until it is closed, so that a fault can cut them. */
final class SearchRelay
{
    private const HOST = 'catalog/search/opensearch_server_hostname';
    private const PORT = 'catalog/search/opensearch_server_port';

    private int $port;
    private Process $process;

    public function __construct(private TestShop $shop, private SearchEngine $search)
    {
        $this->port = Process::freePort();
        $this->start();
        register_shutdown_function($this->close(...));
        $shop->configure([self::HOST => '127.0.0.1', self::PORT => "$this->port"]);
    }

    public function start(): void
    {
        $address = "127.0.0.1:$this->port";
        $target = "{$this->search->host}:{$this->search->port}";
        $this->process = new Process('relay.log', PHP_BINARY, __DIR__ . '/../relay.php', $address, $target);
        Process::await('the search relay', fn (): bool => @file_get_contents("http://$address/") !== false);
    }

    public function stop(): void
    {
        $this->process->stop();
    }

    public function close(): void
    {
        $this->shop->configure([self::HOST => $this->search->host, self::PORT => $this->search->port]);
        $this->stop();
    }
}
