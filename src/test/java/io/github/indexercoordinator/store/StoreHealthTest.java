package io.github.indexercoordinator.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.LockStores.Member;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.store.link.LinkFailure.Kind;
import io.github.indexercoordinator.testing.SilenceableStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StoreHealthTest {
    private final List<String> changes = new ArrayList<>();
    private final StoreHealth health = new StoreHealth(() -> Instant.EPOCH, new StoreHealth.Listener() {
        @Override
        public void up(String store) {
            changes.add(store + " up");
        }

        @Override
        public void down(String store, String error) {
            changes.add(store + " down: " + error);
        }
    });

    private static Member member(String name, boolean required) {
        return new Member(new SilenceableStore(name, () -> 0), required, Duration.ofSeconds(1));
    }

    private void refuse(String store) {
        health.listenerFor(store).down(new LinkFailure(Kind.NOT_SENT, "", "refused"));
    }

    @Test
    void eachChangeOfStoreHealthIsReportedOnce() {
        health.listenerFor("redis").up();
        refuse("redis");
        refuse("redis");
        health.listenerFor("redis").up();
        health.listenerFor("redis").up();
        assertEquals(List.of("redis down: refused", "redis up"), changes);
    }

    @Test
    void storeThatIsDownFromTheStartIsReported() {
        refuse("redis");
        assertEquals(List.of("redis down: refused"), changes);
        assertEquals(Optional.of("refused"), health.error("redis"));
        assertTrue(health.firstAttempt("redis").failed());
    }

    @Test
    void nodeIsReadyWhenOneStoreAndEveryRequiredStoreRespond() {
        List<Member> members = List.of(member("redis", false), member("mysql", true));
        assertEquals(List.of("no lock store responds: redis, mysql"), health.whyUnavailable(new LockStores(members)));
        health.listenerFor("redis").up();
        assertEquals(
                List.of("the required lock store \"mysql\" does not respond"),
                health.whyUnavailable(new LockStores(members)));
        health.listenerFor("mysql").up();
        refuse("redis");
        assertEquals(List.of(), health.whyUnavailable(new LockStores(members)));
    }
}
