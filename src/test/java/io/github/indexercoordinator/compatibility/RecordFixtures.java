package io.github.indexercoordinator.compatibility;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.testing.Site;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;

/**
 * Records the fixtures of {@link Release#NEWEST} in {@code src/test/releases}, from real nodes of its own build. Run it
 * once for each release, with {@code scripts/run-tool io.github.indexercoordinator.compatibility.RecordFixtures}.
 */
public final class RecordFixtures {
    private RecordFixtures() {}

    public static void main(String[] arguments) throws Exception {
        Release release = Release.NEWEST;
        if (Files.exists(release.fixture(""))) {
            throw new IllegalStateException(release.fixture("") + " exists, and a recording is never replaced");
        }
        Files.createDirectories(release.fixture(""));
        recordDocumentation(release);
        for (Setup setup : List.of(Setup.BOTH, Setup.MYSQL)) {
            recordNode(release, setup);
            recordPolicies(release, setup);
            recordOperations(release, setup);
        }
        recordResults(release);
        CrashScenario.record(release);
        MagentoFlags.record(release);
        // The shared MariaDB stops in a shutdown hook.
        System.exit(0);
    }

    private static void recordDocumentation(Release release) throws Exception {
        List<String> everyKey = Files.readAllLines(release.tree().resolve("conf/coordinator.yaml")).stream()
                .map(line -> line.replaceFirst("^( *)#(?=\\w|  )", "$1"))
                .filter(line -> !line.matches(" *(#.*)?"))
                .toList();
        Files.write(release.fixture("coordinator.yaml"), everyKey);
        List<String> acl = Files.readAllLines(release.tree().resolve("docs/reference/redis.md")).stream()
                .filter(line -> line.startsWith("ACL SETUSER coordinator"))
                .toList();
        Files.write(release.fixture("acl.txt"), acl);
    }

    private static void recordNode(Release release, Setup setup) throws Exception {
        try (Site site = new Site("fixtures");
                TestStores stores = new TestStores()) {
            Path socket = site.folder().resolve("door");
            try (JarNode node =
                    new JarNode("web1", site.folder(), stores.yaml(setup) + Scenario.door(socket) + Scenario.JOBS)) {
                node.start(release.jar());
                Scenario scenario = new Scenario(node, site.folder());
                scenario.play();
                if (setup == Setup.BOTH) {
                    scenario.observeProblems();
                    scenario.observeInterfaces();
                    scenario.observeSocket(socket);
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

    private static void recordResults(Release release) throws Exception {
        try (Site site = new Site("fixtures");
                TestStores stores = new TestStores();
                StoreLinks links = new StoreLinks();
                JarNode node =
                        new JarNode("web1", site.folder(), links.yaml(stores, Setup.BOTH) + ResultsScenario.SETTINGS)) {
            node.start(release.jar());
            ResultsScenario.play(node, stores, links);
            StoredData.record(release, ResultsScenario.FIXTURES, stores, Setup.BOTH);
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
