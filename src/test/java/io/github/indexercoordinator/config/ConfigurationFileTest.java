package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.host.ThisUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the configuration file is located, and the errors for files that cannot be read. */
class ConfigurationFileTest {
    @TempDir
    Path folder;

    private Path elsewhere;

    @BeforeEach
    void nameElsewhere() {
        elsewhere = folder.resolve("etc/coordinator.yaml");
    }

    @Test
    void fileNamedOnTheCommandLineTakesPrecedence() throws Exception {
        write("conf/coordinator.yaml", "");
        write("variable.yaml", "");
        Path named = write("named.yaml", "");
        assertEquals(named, find(Path.of("named.yaml"), Map.of("COORDINATOR_CONFIG", "variable.yaml")));
    }

    @Test
    void environmentVariableNamesTheFileIfNoOptionDoes() throws Exception {
        write("conf/coordinator.yaml", "");
        assertEquals(write("variable.yaml", ""), find(null, Map.of("COORDINATOR_CONFIG", "variable.yaml")));
    }

    @Test
    void fileUnderTheWorkingDirectoryIsNeverUsedImplicitly() throws Exception {
        write("conf/coordinator.yaml", "");
        Path installed = write("etc/coordinator.yaml", "");
        assertEquals(installed, find(null, Map.of("COORDINATOR_CONFIG", "")));
    }

    @Test
    void defaultLocationIsUsedIfNoFileIsNamed() throws Exception {
        assertEquals(write("etc/coordinator.yaml", ""), find(null, Map.of()));
    }

    @Test
    void missingConfigurationErrorListsTheSearchLocations() {
        assertEquals(
                "no configuration file; pass -c FILE, set $COORDINATOR_CONFIG, or create one of " + elsewhere,
                fault(null));
    }

    @Test
    void fileInTheWorkingDirectoryIsSuggestedButNotUsed() throws Exception {
        write("coordinator.yaml", "");
        assertEquals(
                "no configuration file was given; to use the one in this directory, pass -c coordinator.yaml",
                fault(null));
    }

    @Test
    void unreadableConfigurationFileIsReportedWithTheCause() throws Exception {
        assertEquals(folder + "/gone.yaml: does not exist", fault("gone.yaml"));
        assertEquals(folder + ": is a directory, not a file", fault(""));
        Files.write(folder.resolve("latin1.yaml"), new byte[] {'a', (byte) 0xe4});
        assertEquals(folder + "/latin1.yaml:1: is not valid UTF-8; save the file as UTF-8", fault("latin1.yaml"));
        write("large.yaml", " ".repeat(Limits.CONFIGURATION_BYTES + 1));
        assertEquals(folder + "/large.yaml: is larger than 1 MiB; is it a configuration file?", fault("large.yaml"));
    }

    @Test
    void permissionErrorNamesTheOwnerOfTheFile() throws Exception {
        assumeFalse(ThisUser.isRoot(), "root can read everything");
        Files.setPosixFilePermissions(write("secret.yaml", ""), Set.of());
        assertThat(fault("secret.yaml"))
                .startsWith(folder + "/secret.yaml: cannot be read by this user; run this command as "
                        + ThisUser.nameOrUid() + ", or let the operators' group read secret.yaml");
    }

    @CanIgnoreReturnValue
    private Path write(String name, String text) throws IOException {
        Path path = folder.resolve(name);
        Files.createDirectories(path.getParent());
        return Files.writeString(path, text);
    }

    private Path find(@Nullable Path named, Map<String, String> environment) throws ConfigurationException {
        return ConfigurationFile.find(named, environment, folder, List.of(elsewhere))
                .path();
    }

    private String fault(@Nullable String named) {
        Path path = named == null ? null : Path.of(named);
        ConfigurationException thrown = assertThrows(ConfigurationException.class, () -> find(path, Map.of()));
        return thrown.faults().get(0);
    }
}
