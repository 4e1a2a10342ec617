package io.github.indexercoordinator.node.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.store.StoreHealth;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.github.indexercoordinator.testing.SilenceableStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ExpiredLockSweepTest {
    @Test
    void expiredLockSweepSkipsOnlyStoresThatAreDown() {
        var redis = new SilenceableStore("redis", () -> 0);
        var mysql = new SilenceableStore("mysql", () -> 0);
        var locks = new LockStores(Stream.of(redis, mysql)
                .map(store -> new LockStores.Member(store, /* required= */ false, Duration.ofSeconds(1)))
                .toList());
        var health = new StoreHealth(InstantSource.system(), StoreHealth.Listener.NONE);
        var stores = new LocalSocketVerticle.Stores(
                locks, health, Optional.empty(), (event, published) -> {}, (job, due, waited) -> {});

        health.listenerFor("mysql").down(new LinkFailure(LinkFailure.Kind.FAULT, "1045", "Access denied"));
        stores.sweep();
        assertThat(redis.sweeps).hasValue(1);
        assertThat(mysql.sweeps).hasValue(0);

        health.markUp("mysql");
        stores.sweep();
        assertThat(mysql.sweeps).hasValue(1);
    }
}
