package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.lock.LockOperations.Revoke;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.testing.FakeSessions;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when and for how long a run plan may clean up after its run has timed out. */
final class RunCleanupTest {
    private static final String REMEDY = "reset the view";

    private final LogCapture log = new LogCapture("indexer.output");
    private final Promise<List<String>> cleanup = Promise.promise();
    private final VirtualFleet fleet;
    private Supplier<Future<Boolean>> permission = () -> Future.failedFuture("no cleanup has begun");

    RunCleanupTest(@TempDir Path folder) {
        fleet = new VirtualFleet(
                folder,
                (root, discover) -> {
                    throw new AssertionError("not needed");
                },
                configuration -> (run, settings) -> new Plan());
    }

    @BeforeEach
    void startRun() throws Exception {
        fleet.useDatabase(new FakeSessions());
        fleet.start("jobs: { work: { timeout: 3s } }", "web1");
        fleet.trigger("web1", "work", "first");
        fleet.command(0).stopped().onSuccess(stopped -> fleet.command(0).ended(143));
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    @Test
    void lockIsHeldUntilTheCleanupIsDone() {
        fleet.advanceSeconds(4);
        assertThat(permission.get().result()).isTrue();
        assertThat(fleet.store().owner("work")).startsWith("web1");

        cleanup.complete(List.of("price"));

        assertThat(fleet.published("released", "outcome")).containsExactly("timed-out");
        assertThat(log.messages(Level.WARN)).isEmpty();
    }

    @Test
    void slowCleanupIsAbandoned() {
        fleet.advanceSeconds(6);

        assertGivenUp();
    }

    @Test
    void failedCleanupKeepsTheOutcome() {
        fleet.advanceSeconds(3);
        cleanup.fail("read-only");

        assertGivenUp();
    }

    @Test
    void exitingNodeDoesNotWaitForTheCleanup() {
        fleet.advanceSeconds(3);
        fleet.job("web1", "work").abandonStatements();

        assertGivenUp();
    }

    private void assertGivenUp() {
        assertThat(fleet.published("released", "outcome")).containsExactly("timed-out");
        assertThat(permission.get().result()).isFalse();
        assertThat(log.messages(Level.WARN)).singleElement().asString().contains(REMEDY);
    }

    @Test
    void cleanupMayNotWriteAfterTheLockIsRevoked() {
        fleet.advanceSeconds(3);
        String owner = fleet.store().owner("work");
        LockEvent event = new LockEvent(owner, "work", "lock-revoked", "{}", false);

        Future<?> freed = fleet.operations().revoke(new Revoke(List.of("work"), owner, true, "ops", event));

        assertThat(freed.succeeded()).isTrue();
        assertThat(permission.get().result()).isFalse();
    }

    @Test
    void unconfirmedExitLogsTheRemedy() {
        fleet.command(0).endUnproven();

        assertThat(permission.get().failed()).isTrue();
        assertThat(log.messages(Level.WARN)).singleElement().asString().contains(REMEDY);
    }

    private final class Plan implements RunPlan {
        @Override
        public Future<Next> begin() {
            return Future.succeededFuture(new Next.Command(List.of("work"), Duration.ZERO));
        }

        @Override
        public void onOutput(String line) {}

        @Override
        public Future<Next> ended(int exitCode) {
            return Future.succeededFuture(new Next.Done(RunResult.of(exitCode)));
        }

        @Override
        public Future<List<String>> cleanUp(Supplier<Future<Boolean>> mayWrite) {
            permission = mayWrite;
            return cleanup.future();
        }

        @Override
        public Optional<String> remedy() {
            return cleanup.future().succeeded() ? Optional.empty() : Optional.of(REMEDY);
        }
    }
}
