<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

// Forwards TCP connections. Arguments: LISTEN_ADDRESS TARGET_ADDRESS
$context = stream_context_create(['socket' => ['tcp_nodelay' => true]]);
$server = stream_socket_server("tcp://$argv[1]", context: $context);
$peers = [];
while (true) {
    $readable = [$server, ...$peers];
    $unused = null;
    stream_select($readable, $unused, $unused, null);
    $socket = reset($readable);
    if ($socket === $server) {
        $client = stream_socket_accept($server);
        $target = stream_socket_client("tcp://$argv[2]", context: $context);
        $peers[(int) $client] = $target;
        $peers[(int) $target] = $client;
        continue;
    }
    $peer = $peers[(int) $socket];
    $data = (string) fread($socket, 65536);
    if ($data === '' || fwrite($peer, $data) === false) {
        unset($peers[(int) $socket], $peers[(int) $peer]);
        fclose($socket);
        fclose($peer);
    }
}
