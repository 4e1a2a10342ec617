<?php

declare(strict_types=1);

// Stands in for Varnish: prints the time and the tags of every purge request. Argument: HOST:PORT
$server = stream_socket_server("tcp://$argv[1]");
while ($client = stream_socket_accept($server, -1)) {
    while (trim($line = (string) fgets($client)) !== '') {
        if (preg_match_all('/\(\^\|,\)(\w+)/', $line, $tags)) {
            printf("%.3f %s\n", microtime(true), implode(' ', $tags[1]));
        }
    }
    fwrite($client, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
    fclose($client);
}
