package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A run of the node "first" is interrupted. The node "old" has waited for it longer than the node "young". */
final class HandoffTest {
    private static final String JOBS = "indexers: { a: { onInterrupt: repeat } }";

    private final VirtualFleet fleet;

    HandoffTest(@TempDir Path folder) throws Exception {
        fleet = new VirtualFleet(folder);
        fleet.youngerNodeMayRun(node -> Future.succeededFuture(!node.equals("young")));
        fleet.start(JOBS, "first", "old");
        fleet.trigger("first", "a", "t1");
        fleet.advanceSeconds(30);
        fleet.start(JOBS, "young");
    }

    @Test
    void handoffGoesToTheYoungestNodeAlthoughAnOlderNodeIsTriggered() {
        handOff();
        fleet.advanceSeconds(2);

        assertThat(fleet.runs()).containsExactly("a@first#1", "a@young#2");
    }

    @Test
    void deadYoungestNodeDelaysAHandoffByTwoSecondsAtMost() {
        fleet.kill("young");
        handOff();
        fleet.advanceSeconds(2);

        assertThat(fleet.runs()).containsExactly("a@first#1", "a@old#2");
    }

    @Test
    void hangingMemberReadDelaysAHandoffByTwoSecondsAtMost() {
        fleet.youngerNodeMayRun(node -> Promise.<Boolean>promise().future());
        handOff();
        fleet.advanceSeconds(2);

        assertThat(fleet.runs()).hasSize(2);
    }

    @Test
    void failedMemberReadEndsTheHandoffWait() {
        Promise<Boolean> read = Promise.promise();
        fleet.youngerNodeMayRun(node -> read.future());
        handOff();
        assertThat(fleet.runs()).hasSize(1);

        read.fail("no store responds");

        assertThat(fleet.runs()).containsExactly("a@first#1", "a@old#2");
    }

    @Test
    void takeoverAfterACrashDoesNotReadTheMembers() {
        List<String> readers = new ArrayList<>();
        fleet.youngerNodeMayRun(node -> Future.succeededFuture(readers.add(node)));
        fleet.kill("first");
        fleet.advanceSeconds(61);

        assertThat(fleet.runs()).hasSize(2);
        assertThat(readers).isEmpty();
    }

    private void handOff() {
        Future<Void> stopped = fleet.job("first", "a").stop();
        fleet.job("first", "a").interrupt();
        fleet.command(0).ended(143);
        assertThat(stopped.succeeded()).isTrue();
        fleet.job("old", "a").trigger(new Trigger("a", Optional.of("t2"), "test"), reply -> {});
    }
}
