package io.github.indexercoordinator.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.Ports;
import java.io.BufferedReader;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node on a host that lacks IPv6 or a passwd entry, as containers often do. */
@Tag("slow")
final class MinimalHostIT {
    @TempDir
    Path folder;

    @Test
    void nodeReportsThatHttpHostNeedsIpv6() throws Exception {
        try (CoordinatorProcess node = start("env JAVA_TOOL_OPTIONS=-Djava.net.preferIPv4Stack=true", "::1")) {
            assertThat(node.exitCode()).isNotZero();
            assertThat(node.out() + node.err()).contains("http.host", "IPv6").doesNotContain("null");
        }
    }

    @Test
    void userWithoutAPasswdEntryIsAuthorizedToResumeALock() throws Exception {
        String nameless = "unshare --map-user=54321 --map-group=54321";
        assumeTrue(new ProcessBuilder("sh", "-c", nameless + " true").start().waitFor() == 0, "needs user namespaces");
        try (CoordinatorProcess node = start(nameless, "127.0.0.1")) {
            Eventually.eventually("the node has started", () -> (node.out() + node.err()).contains("started"));
            try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(folder.resolve("socket")))) {
                socket.write(UTF_8.encode("resume owner missing\n"));

                assertThat(new BufferedReader(Channels.newReader(socket, UTF_8)).readLine())
                        .contains("accepts only configured jobs");
            }
        }
    }

    private CoordinatorProcess start(String wrapper, String httpHost) throws Exception {
        Files.writeString(folder.resolve("c.yaml"), """
                redis: { topology: none }
                http: { host: "%s", port: %d }
                door: { socket: %s/socket }
                jobs: { feed: { command: "true", directory: / } }
                """.formatted(httpHost, Ports.free(), folder));
        return CoordinatorProcess.start(
                folder,
                builder -> builder.command(Stream.concat(Stream.of(wrapper.split(" ")), builder.command().stream())
                        .toList()),
                "-c",
                "c.yaml",
                "run");
    }
}
