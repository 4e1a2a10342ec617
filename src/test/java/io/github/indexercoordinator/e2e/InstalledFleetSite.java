package io.github.indexercoordinator.e2e;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test its own {@link InstalledFleet}, and prints the fleet's logs if the test fails. */
abstract class InstalledFleetSite {
    InstalledFleet fleet;

    @RegisterExtension
    final AfterTestExecutionCallback logsOnFailure = context -> {
        if (context.getExecutionException().isPresent()) {
            fleet.printLogs();
        }
    };

    @BeforeEach
    void install(@TempDir Path folder) throws IOException {
        fleet = new InstalledFleet(folder);
    }

    @AfterEach
    void stop() throws Exception {
        fleet.stop();
    }
}
