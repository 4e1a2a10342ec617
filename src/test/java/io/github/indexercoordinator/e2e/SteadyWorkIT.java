package io.github.indexercoordinator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Checks that a test can close its {@link SteadyWork} before it stops its nodes. */
final class SteadyWorkIT {
    @Test
    void aRunThatStartsAfterTheWorkloadWasClosedIsReleased() throws Exception {
        SteadyWork work = new SteadyWork("stock");
        Node node =
                new Node(Fleet.configuration("web1", "redis: { topology: none }\n" + Fleet.settings("30s", "stock")));
        node.working(work);
        node.deploy();
        try {
            work.close();
            node.request("stock", "late");

            assertThat(node.events().first("released", "stock").getString("outcome"))
                    .isEqualTo("succeeded");
        } finally {
            node.stop();
        }
    }
}
