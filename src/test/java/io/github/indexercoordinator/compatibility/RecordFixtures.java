package io.github.indexercoordinator.compatibility;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.testing.Site;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * Records the fixtures in {@code src/test/releases} from real nodes of each release. After changing {@link Scenario},
 * run {@code scripts/run-tool io.github.indexercoordinator.compatibility.RecordFixtures}. Arguments such as {@code
 * V0_3} select releases.
 */
public final class RecordFixtures {
    private RecordFixtures() {}

    public static void main(String[] arguments) throws Exception {
        List<Release> selected = Stream.of(arguments).map(Release::valueOf).toList();
        for (Release release : selected.isEmpty() ? List.of(Release.values()) : selected) {
            Files.createDirectories(release.fixture(""));
            recordDocumentation(release);
            recordNode(release, Setup.BOTH);
            recordNode(release, Setup.MYSQL);
            if (release.hasPolicies()) {
                recordPolicies(release, Setup.BOTH);
                recordPolicies(release, Setup.MYSQL);
                MagentoFlags.record(release);
            }
            if (release.storesOperations()) {
                recordOperations(release, Setup.BOTH);
                recordOperations(release, Setup.MYSQL);
            }
        }
        // The shared MariaDB stops in a shutdown hook.
        System.exit(0);
    }

    private static void recordDocumentation(Release release) throws Exception {
        List<String> everyKey = Files.readAllLines(release.tree().resolve("conf/coordinator.yaml")).stream()
                .map(line -> line.replaceFirst("^( *)#(?=\\w|  )", "$1"))
                .filter(line -> !line.matches(" *(#.*)?"))
                .toList();
        Files.write(release.fixture("coordinator.yaml"), everyKey);
        String page =
                switch (release) {
                    case FORMAT_1, FORMAT_2 -> "docs/operations.md";
                    case V0_2, V0_3 -> "docs/redis.md";
                    default -> "docs/reference/redis.md";
                };
        List<String> acl = Files.readAllLines(release.tree().resolve(page)).stream()
                .filter(line -> line.startsWith("ACL SETUSER coordinator"))
                .toList();
        Files.write(release.fixture("acl.txt"), acl);
    }

    private static void recordNode(Release release, Setup setup) throws Exception {
        try (Site site = new Site("fixtures");
                TestStores stores = new TestStores()) {
            Path socket = site.folder().resolve("door");
            String door = release == Release.FORMAT_1 ? "" : Scenario.door(socket);
            try (JarNode node = new JarNode("web1", site.folder(), stores.yaml(setup) + door + Scenario.JOBS)) {
                node.start(release.jar());
                Scenario scenario = new Scenario(node, site.folder());
                scenario.play();
                if (setup == Setup.BOTH) {
                    if (release.hasPolicies()) {
                        scenario.observeProblems();
                    }
                    scenario.observeInterfaces();
                    if (!door.isEmpty()) {
                        scenario.observeSocket(socket);
                    }
                    Files.write(release.fixture("interface.txt"), withoutImplied(scenario.observations()));
                }
            }
            StoredData.record(release, "", stores, setup);
        }
    }

    private static void recordPolicies(Release release, Setup setup) throws Exception {
        try (Site site = new Site("fixtures");
                TestStores stores = new TestStores();
                JarNode node = new JarNode("web1", site.folder(), stores.yaml(setup) + PolicyScenario.SETTINGS)) {
            node.start(release.jar());
            PolicyScenario.play(node, stores);
            StoredData.record(release, PolicyScenario.FIXTURES, stores, setup);
        }
    }

    private static void recordOperations(Release release, Setup setup) throws Exception {
        try (Site site = new Site("fixtures");
                TestStores stores = new TestStores();
                JarNode node = new JarNode("web1", site.folder(), stores.yaml(setup) + OperationsScenario.SETTINGS)) {
            node.start(release.jar());
            OperationsScenario.play(node);
            StoredData.record(release, OperationsScenario.FIXTURES, stores, setup);
            StoredData.recordRuns(release, node, setup);
        }
    }

    /** Drops each line that only names a field if another line gives that field's type or members. */
    private static List<String> withoutImplied(SortedSet<String> lines) {
        return lines.stream()
                .filter(line -> lines.stream()
                        .noneMatch(other -> other.startsWith(line + " ")
                                || other.startsWith(line + ".")
                                || other.startsWith(line + "[")))
                .toList();
    }
}
