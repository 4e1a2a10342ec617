package io.github.indexercoordinator.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Two Galera members behind HAProxy. Clients reach the first member, and the second is the backup. The second has
 * enough weight to keep the quorum alone.
 */
public final class GaleraCluster extends ServerProcess {
    private static final Path PROVIDER = Path.of("/usr/lib/galera/libgalera_smm.so");

    private final List<MariadbProcess> members = new ArrayList<>();
    private final int port = Ports.free();

    /** Starts both members and HAProxy, or skips the test if Galera or HAProxy is not installed. */
    public void start(Path folder) throws Exception {
        Optional<Path> haproxy = Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":", -1))
                .map(directory -> Path.of(directory, "haproxy"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(Files.exists(PROVIDER) && haproxy.isPresent(), "galera-4 or haproxy is not installed");
        int seedPort = Ports.free();
        startMember(seedPort, "", 1);
        startMember(Ports.free(), "127.0.0.1:" + seedPort, 2);

        setProcess(new ProcessBuilder(
                        haproxy.get().toString(),
                        "-db",
                        "-f",
                        proxyConfiguration(folder).toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("haproxy.log").toFile())
                .start());
    }

    private void startMember(int groupPort, String seed, int weight) throws Exception {
        MariadbProcess member = new MariadbProcess(
                "--wsrep-on=ON",
                "--wsrep-provider=" + PROVIDER,
                "--binlog-format=ROW",
                "--innodb-autoinc-lock-mode=2",
                "--wsrep-sst-method=rsync",
                "--wsrep-sst-receive-address=127.0.0.1:" + Ports.free(),
                "--innodb-log-file-size=8M",
                "--wsrep-cluster-address=gcomm://" + seed,
                "--wsrep-node-address=127.0.0.1:" + groupPort,
                "--wsrep-provider-options=gmcast.listen_addr=tcp://127.0.0.1:%d;ist.recv_addr=127.0.0.1:%d;gcache.size=16M;pc.weight=%d"
                        .formatted(groupPort, Ports.free(), weight));
        members.add(member);
        if (!seed.isEmpty()) {
            member.prepareForStateTransfer();
        }
        member.start();
    }

    /**
     * Writes the HAProxy configuration. It omits {@code on-marked-down shutdown-sessions}, so open connections stay
     * with a failed member.
     */
    private Path proxyConfiguration(Path folder) throws IOException {
        Path check = Files.writeString(
                folder.resolve("check"), """
                #!/bin/sh
                exec %s --no-defaults -h 127.0.0.1 -P "$HAPROXY_SERVER_PORT" -u test -e 'SELECT 1 FROM mysql.db LIMIT 0'
                """.formatted(member(0).client()));
        Files.setPosixFilePermissions(check, PosixFilePermissions.fromString("rwx------"));
        return Files.writeString(folder.resolve("haproxy.cfg"), """
                global
                  maxconn 100
                  external-check
                  insecure-fork-wanted
                listen galera
                  mode tcp
                  bind 127.0.0.1:%d
                  timeout connect 5s
                  timeout client 1m
                  timeout server 1m
                  option external-check
                  external-check command %s
                  server first 127.0.0.1:%d check inter 2s fall 1
                  server second 127.0.0.1:%d backup
                """.formatted(
                        port, check, member(0).port(), member(1).port()));
    }

    public MariadbProcess member(int index) {
        return members.get(index);
    }

    /** The address of a database through HAProxy. */
    public String uri(String database) {
        return MariadbProcess.uri(port, database);
    }

    @Override
    public void close() {
        kill();
        members.forEach(MariadbProcess::close);
    }
}
