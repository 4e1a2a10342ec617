package io.github.indexercoordinator.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code scripts/test} with a script in place of Maven. */
final class TestScriptTest {
    private final ScratchProject project;

    TestScriptTest(@TempDir Path folder) throws IOException {
        project = new ScratchProject(folder);
        project.copyScript("scripts/test");
        project.copyScript("src/build/environment.sh");
        project.copyScript("src/build/test-reports.sh");
    }

    @Test
    void failureNamesOnlyTheFailedClassAndItsLog() throws Exception {
        project.write("reports/TEST-shop.GoodIT.xml", "  <testcase name=\"passes\"/>\n");
        project.write("reports/TEST-shop.BadIT.xml", "    <failure message=\"wrong\"/>\n");
        project.write("reports/shop.BadIT-output.txt", "Redis is down\n");
        mavenRuns("mkdir target; mv reports target/failsafe-reports; exit 3");

        ScratchProject.Result result = project.shell("scripts/test");

        assertThat(result.exitCode()).isEqualTo(3);
        assertThat(result.output())
                .contains("BadIT failed", "Log: target/failsafe-reports/shop.BadIT-output.txt", "Redis is down")
                .doesNotContain("GoodIT");
    }

    @Test
    void plainRunDiscardsTheClassesOfAPartialBuild() throws Exception {
        project.write("target/classes/Caller.class", "");
        mavenRuns("echo \"$@\" target/classes/*");

        assertThat(project.output("scripts/test")).contains("Caller.class");
        assertThat(project.output("scripts/test -Dtest=LeaseTest"))
                .contains("useIncrementalCompilation=false", "Caller.class");
        assertThat(project.output("scripts/test")).doesNotContain("useIncrementalCompilation", "Caller.class");
    }

    @Test
    void callersFleetAndLocaleDoNotReachTheTests() throws Exception {
        mavenRuns("env");

        assertThat(project.output("COORDINATOR_CONFIG=production INDEXER_DOOR=production LC_ALL=C scripts/test"))
                .contains("LC_ALL=C.UTF-8")
                .doesNotContain("=production");
    }

    private void mavenRuns(String script) throws IOException {
        project.writeProgram("mvnw", "#!/bin/sh\n" + script + "\n");
    }
}
