<?php

declare(strict_types=1);

// Stands in for Varnish: prints the time and the tag of every purge. Argument: HOST:PORT
$server = stream_socket_server("tcp://$argv[1]");
while ($client = stream_socket_accept($server, -1)) {
    while (trim($line = (string) fgets($client)) !== '') {
        preg_match_all('/\(\^\|,\)(\w+)/', $line, $tags);
        foreach ($tags[1] as $tag) {
            printf("%.3f %s\n", microtime(true), $tag);
        }
    }
    fwrite($client, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
    fclose($client);
}
