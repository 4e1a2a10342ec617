package io.github.indexercoordinator.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaseTest {
    /** A revocation changes only the owner if a heartbeat has already brought its ledger from another store. */
    @Test
    void releaseFreesALockThatWasRevokedWithoutAConflict(@TempDir Path folder) throws Exception {
        VirtualFleet fleet = new VirtualFleet(folder);
        fleet.start("jobs: { work: {} }", "web1");
        fleet.trigger("web1", "work", "first");
        String token = fleet.store().owner("work");
        String ledger = fleet.store().ledger("work");
        Write revoke = new Write(
                List.of("work"), ledger, ledger, token, OwnerToken.REVOKED + token, Duration.ZERO, Optional.empty());
        assertThat(fleet.store().write(revoke).result().applied()).isTrue();

        fleet.exit(0, 0);

        assertThat(fleet.store().owner("work")).isEmpty();
    }
}
