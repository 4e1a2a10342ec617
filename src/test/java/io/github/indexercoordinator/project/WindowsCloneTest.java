package io.github.indexercoordinator.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a clone with the default settings of Git for Windows has the same files as a clone on Linux. */
final class WindowsCloneTest {
    private static final String FORBIDDEN_ON_WINDOWS =
            "(?i).*[<>:\"\\\\|?*].*|.*[. ](/.*)?|(.*/)?(con|prn|aux|nul|com\\d|lpt\\d)([./].*)?";

    /** Windows limits a path to 260 characters, including the directory of the clone. */
    private static final int LONGEST_PATH = 180;

    @Test
    void cloneWithAutocrlfKeepsEveryByte(@TempDir Path folder) throws Exception {
        ScratchProject origin = new ScratchProject(Files.createDirectory(folder.resolve("origin")));
        assumeTrue(origin.shell("command -v git").exitCode() == 0, "needs git");
        List<String> copies =
                List.of(".gitattributes", "mvnw", "src/main/resources/guard/guard.sh", "docs/images/dashboard-run.png");
        for (String file : copies) {
            Files.createDirectories(origin.root().resolve(file).getParent());
            Files.copy(Path.of(file), origin.root().resolve(file));
        }
        origin.write("src/test/resources/ExampleFuzzTestInputs/test/crash", "first\r\nsecond\n");

        origin.output("""
                git init -q && git add -A
                git -c user.name=test -c user.email=test@example.com commit -qm test
                git clone -q -c core.autocrlf=true . ../clone
                """);

        assertThat(origin.shell("diff -rq -x .git . ../clone")).isEqualTo(new ScratchProject.Result(0, ""));
    }

    @Test
    void windowsCanCreateEveryTrackedFile() throws Exception {
        ScratchProject project = new ScratchProject(Path.of("").toAbsolutePath());
        ScratchProject.Result index = project.shell("test -e .git; git -c core.quotePath=false ls-files --stage");
        assumeTrue(index.exitCode() == 0, "needs git and a clone");
        List<String> entries = index.output().lines().toList();
        List<String> paths = entries.stream()
                .map(entry -> entry.split("\t", 2)[1])
                .distinct()
                .toList();

        assertThat(entries).as("symbolic links").noneMatch(entry -> entry.startsWith("120000"));
        assertThat(paths).noneMatch(path -> path.matches(FORBIDDEN_ON_WINDOWS));
        assertThat(paths).noneMatch(path -> path.length() > LONGEST_PATH);
        assertThat(paths).map(path -> path.toLowerCase(Locale.ROOT)).doesNotHaveDuplicates();
    }
}
