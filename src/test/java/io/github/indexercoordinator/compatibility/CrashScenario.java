package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.testing.Site;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Kills a node while it runs a job and holds a socket lock, and records the files that it leaves for its restart. */
final class CrashScenario {
    private static final String JOBS =
            "jobs: { import: { directory: ., command: [sleep, '600'], earlyTakeover: true } }\n";

    private CrashScenario() {}

    static void record(Release release) throws Exception {
        try (Site site = new Site("fixtures");
                TestStores stores = new TestStores()) {
            Path socket = site.folder().resolve("door");
            Path state = site.folder().resolve("indexer-coordinator");
            Map<String, Path> directories = Map.of(
                    "crash-marker.json", state.resolve("running"),
                    "run-record.json", state.resolve("active"),
                    "socket-hold.json", Path.of(socket + "-holds"));
            try (JarNode node =
                    new JarNode("web1", site.folder(), stores.yaml(Setup.BOTH) + Scenario.door(socket) + JOBS)) {
                node.start(release.jar());
                node.trigger("import", "first");
                try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
                    takeLock(client);
                    for (Path directory : directories.values()) {
                        eventually(
                                "a file is in " + directory,
                                () -> !filesIn(directory).isEmpty());
                    }
                    node.kill();
                }
            }
            for (Map.Entry<String, Path> fixture : directories.entrySet()) {
                Files.copy(filesIn(fixture.getValue()).get(0), release.fixture(fixture.getKey()));
            }
        }
    }

    private static void takeLock(SocketChannel client) throws IOException {
        BufferedReader replies = new BufferedReader(Channels.newReader(client, UTF_8));
        for (String request : List.of("process " + ProcessHandle.current().pid(), "lock 10 report")) {
            client.write(UTF_8.encode(request + "\n"));
            assertThat(replies.readLine()).startsWith("ok");
        }
    }

    /** Leaves out a file that is still being written. */
    private static List<Path> filesIn(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> !file.toString().endsWith(".new"))
                    .toList();
        }
    }
}
