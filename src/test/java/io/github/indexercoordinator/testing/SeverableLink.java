package io.github.indexercoordinator.testing;

import io.github.indexercoordinator.lock.LockStore;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/** One node's connection to a store that other nodes share. Reads and writes fail while it is cut. */
record SeverableLink(LockStore store, BooleanSupplier isCut) implements LockStore {
    private static Future<View> refused() {
        return Future.failedFuture("the link is cut");
    }

    @Override
    public String name() {
        return store.name();
    }

    @Override
    public Future<View> read(List<String> names) {
        return isCut.getAsBoolean() ? refused() : store.read(names);
    }

    @Override
    public List<Future<View>> readEach(List<String> names) {
        return isCut.getAsBoolean() ? names.stream().map(name -> refused()).toList() : store.readEach(names);
    }

    @Override
    public Future<View> write(Write write) {
        return isCut.getAsBoolean() ? refused() : store.write(write);
    }

    @Override
    public Duration timeSinceDataLoss() {
        return store.timeSinceDataLoss();
    }

    @Override
    public Future<Duration> dataAge() {
        return isCut.getAsBoolean() ? Future.failedFuture("the link is cut") : store.dataAge();
    }

    @Override
    public boolean isConfirmedDown() {
        return isCut.getAsBoolean() || store.isConfirmedDown();
    }

    @Override
    public Future<Void> clearLapse(String name, Lapse seen) {
        return isCut.getAsBoolean() ? Future.failedFuture("the link is cut") : store.clearLapse(name, seen);
    }

    @Override
    public boolean publishesEvents() {
        return store.publishesEvents();
    }

    @Override
    public Future<Void> releaseSessionLocks(List<String> names, String ownerToken) {
        return store.releaseSessionLocks(names, ownerToken);
    }

    @Override
    public Future<Void> close() {
        return store.close();
    }
}
