package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ExecOutputTest {
    @Test
    void secretsOfAReadableEnvFileAreMasked(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve(".env"), "API_TOKEN=hunter2");
        Path file = Files.writeString(
                folder.resolve("c.yaml"),
                "defaults: { directory: '%s' }\njobs: { a: { envFile: missing }, b: { envFile: .env } }"
                        .formatted(folder));
        Configuration configuration =
                new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1").load(file);
        ExecOutput output = new ExecOutput(configuration, Map.of(), List.of("backup"));

        configuration.indexers().values().forEach(output::hideEnvFilesOf);
        output.accept("hunter2 was refused");

        assertThat(output.lastLines().text()).startsWith("*** was refused");
    }
}
