package io.github.indexercoordinator.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which slow tests {@code .ci/run} selects without {@code --full}. */
@Tag("gate")
final class GateSelectionTest {
    private static final String SLOW = "@Tag(\"slow\")\n";
    private static final String QUIET = "@Tag(\"quiet\")\n";

    private final ScratchProject project;

    GateSelectionTest(@TempDir Path folder) {
        project = new ScratchProject(folder);
    }

    /** Maven ignores a name that matches no class, so a renamed test would silently be dropped from the CI run. */
    @Test
    void everyListedGateTestExists() throws Exception {
        List<Path> sources;
        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            sources = files.toList();
        }
        assertThat(Files.readAllLines(Path.of(".ci/gate-tests")))
                .filteredOn(line -> !line.isEmpty() && !line.startsWith("#"))
                .isNotEmpty()
                .allSatisfy(line -> {
                    String[] names = line.split("[$]", -1);
                    assertThat(names[0]).endsWith("IT");
                    assertThat(sources)
                            .filteredOn(file -> file.endsWith(names[0] + ".java"))
                            .singleElement()
                            .satisfies(file -> assertThat(file)
                                    .content()
                                    .containsPattern("class " + names[names.length - 1] + "\\b"));
                });
    }

    @Test
    void recentAndUncommittedTestsAreSelectedBySuite() throws Exception {
        createRepository();
        writeClass("OldIT", SLOW);
        commitAt("01:00");
        writeClass("RecentIT", SLOW);
        writeClass("QuickIT", "");
        writeClass("DeletedIT", SLOW);
        commitAt("07:00");
        writeClass("TimedIT", QUIET.strip() + " " + SLOW);
        project.write("src/test/packaging/procedures/drain.sh", "");
        project.output("rm src/test/java/DeletedIT.java");
        commitAt("10:00");
        writeClass("UncommittedTest", SLOW);

        assertThat(changedTests(""))
                .containsExactly(
                        "integration RecentIT",
                        "integration TimedIT",
                        "procedure drain",
                        "quiet TimedIT",
                        "unit UncommittedTest");
    }

    @Test
    void pushSelectsTheTestsOfAllItsCommits() throws Exception {
        createRepository();
        writeClass("OldIT", SLOW);
        commitAt("01:00");
        writeClass("PushedIT", SLOW);
        commitAt("02:00");
        commitAt("10:00");

        assertThat(changedTests("HEAD~2")).containsExactly("integration PushedIT");
        assertThat(changedTests("0".repeat(40))).singleElement().asString().contains("is ignored");
    }

    @Test
    void commitThatBlameIgnoresSelectsNoTests() throws Exception {
        createRepository();
        commitAt("01:00");
        writeClass("RewordedIT", SLOW);
        writeClass("FixedIT", SLOW);
        commitAt("09:00");
        project.output("git rev-parse HEAD >.git-blame-ignore-revs && echo >>src/test/java/FixedIT.java");
        commitAt("10:00");

        assertThat(changedTests("HEAD~2")).containsExactly("integration FixedIT");
    }

    @Test
    void gateSelectionAppliesChangesAndTagsToSubclasses() throws Exception {
        createRepository();
        project.write("src/test/java/Contract.java", "abstract class Contract {}");
        project.write("src/test/java/SqlContract.java", SLOW + "abstract class SqlContract extends Contract {}");
        project.write("src/test/java/MysqlIT.java", """
                final class MysqlIT {
                    final class Old extends SqlContract {}
                    final class New extends SqlContract {}
                }""");
        commitAt("01:00");
        commitAt("10:00");

        for (String changed : List.of("Contract", "MysqlIT")) {
            project.output("git checkout -q . && echo >>src/test/java/" + changed + ".java");
            assertThat(changedTests("")).as(changed).containsExactly("integration MysqlIT");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "src/main/resources/magento/Repair/Imports.php",
                "src/main/java/io/github/indexercoordinator/magento/plan/ViewsPlan.java",
                "src/test/php/application/Cache.php"
            })
    void changeToThePhpProgramSelectsItsTestsExceptTheLargest(String file) throws Exception {
        createRepository();
        project.write("src/test/java/Fixture.java", SLOW + "abstract class Fixture { PhpShop shop; }");
        project.write("src/test/java/SlicesIT.java", "final class SlicesIT extends Fixture {}");
        project.write("src/test/java/LargeBacklogIT.java", "final class LargeBacklogIT extends Fixture {}");
        writeClass("UnrelatedIT", SLOW);
        commitAt("01:00");
        commitAt("10:00");
        assertThat(changedTests("")).isEmpty();

        project.write(file, "");

        assertThat(changedTests("")).containsExactly("integration SlicesIT");
    }

    private void createRepository() throws Exception {
        assumeTrue(project.shell("command -v git").exitCode() == 0, "needs git");
        project.copyScript(".ci/changed-tests");
        project.output("git init -q && git config user.name test && git config user.email test@example.com");
    }

    private void writeClass(String name, String tag) throws Exception {
        project.write("src/test/java/" + name + ".java", tag + "final class " + name + " {}\n");
    }

    private void commitAt(String time) throws Exception {
        project.output("git add -A && GIT_COMMITTER_DATE=2026-01-01T" + time + ":00Z git commit -qm x --allow-empty");
    }

    private List<String> changedTests(String since) throws Exception {
        return project.output("CHANGED_SINCE=" + since + " .ci/changed-tests")
                .lines()
                .toList();
    }
}
