package io.github.indexercoordinator.config.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateFolderTest {
    @Test
    void stateFolderIsNeverARelativePath(@TempDir Path folder) {
        Path unwritable = folder.resolve("missing");
        Path noPasswdEntry = Path.of("?");
        assertThat(StateFolder.defaultPath(Map.of("HOME", "/home/app"), noPasswdEntry, unwritable))
                .isEqualTo(Path.of("/home/app/.local/state/indexer-coordinator"));
        assertThat(StateFolder.defaultPath(Map.of("HOME", ".", "XDG_STATE_HOME", "state"), noPasswdEntry, unwritable))
                .isEqualTo(unwritable.resolve("indexer-coordinator"));
    }
}
