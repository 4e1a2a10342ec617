package io.github.indexercoordinator.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Unlike the original wrapper, our {@code mvnw} unpacks Maven with {@code jar} if {@code unzip} is missing. An update
 * of the wrapper must keep that change.
 */
@Tag("gate")
final class MavenWrapperTest {
    @Test
    void wrapperInstallsMavenWithoutCurlWgetOrUnzip(@TempDir Path folder) throws Exception {
        ScratchProject project = new ScratchProject(folder);
        project.copyScript("mvnw");
        project.write("java-home", System.getProperty("java.home"));
        project.write("apache-maven-1/bin/mvn", "#!/bin/sh\necho \"Maven runs $1\"\n");

        String output = project.output("""
                export JAVA_HOME=$(<java-home) HOME=$PWD
                "$JAVA_HOME/bin/jar" cMf apache-maven-1-bin.zip apache-maven-1
                mkdir -p bin .mvn/wrapper
                cat >.mvn/wrapper/maven-wrapper.properties <<END
                distributionUrl=file://$PWD/apache-maven-1-bin.zip
                distributionSha256Sum=$(sha256sum apache-maven-1-bin.zip | cut -c1-64)
                END
                ln -s $(type -P basename cat chmod dirname mkdir mktemp mv rm sha256sum tr uname) bin
                PATH=$PWD/bin ./mvnw verify
                """);

        assertThat(output).endsWith("Maven runs verify\n");
    }
}
