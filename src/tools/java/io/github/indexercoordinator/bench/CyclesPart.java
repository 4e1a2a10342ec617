package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.store.link.LinkListener;
import io.github.indexercoordinator.store.link.RedisAddress;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.redis.DatabaseTag;
import io.github.indexercoordinator.store.redis.RedisKeys;
import io.github.indexercoordinator.store.redis.RedisLockStore;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.Closeable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Compares a run's lock cycle in Redis, including its ledger updates and optionally its events, with two bare commands
 * and with Redisson's lock.
 */
final class CyclesPart implements Bench.Part {
    private static final int MANY = 64;

    @Override
    public void measure(Site site, Report report) throws Exception {
        Vertx vertx = Vertx.vertx();
        String uri = site.redis().uri();
        RedisLink link = link(vertx, uri, "bench");
        LockStores stores = stores(link, link(vertx, uri, "looks"));
        Cycle publishing = new RunCycle(vertx, stores);
        Cycle run = new RunCycle(vertx, quiet(stores));
        Cycle bare = BareCycle.over(link).await(10, TimeUnit.SECONDS);
        Loops loops = new Loops(vertx.getOrCreateContext());
        try (RedissonCycle redisson = new RedissonCycle(uri)) {
            one(report, "two bare commands", Duel.fight(loops, run, bare, 1, 1000));
            one(report, "Redisson's lock", Duel.fight(loops, run, redisson, 1, 1000));
            many(report, "two bare commands", Duel.fight(loops, run, bare, MANY, 8_000));
            many(report, "Redisson's lock", Duel.fight(loops, run, redisson, MANY, 8_000));
            many(
                    report,
                    "Redisson's lock (ours also publishes both events)",
                    Duel.fight(loops, publishing, redisson, MANY, 8_000));
        }
        Optional<Baseline> baseline = Baseline.fromEnvironment();
        if (baseline.isPresent()) {
            compareReleases(report, loops, baseline.get(), vertx, uri);
        }
        stores.close().await(10, TimeUnit.SECONDS);
        vertx.close().await(10, TimeUnit.SECONDS);
    }

    @SuppressWarnings("unchecked") // The baseline's class is a ReleaseCycle from a different class loader.
    private static void compareReleases(Report report, Loops loops, Baseline baseline, Vertx vertx, String uri)
            throws Exception {
        ReleaseCycle current = new ReleaseCycle(vertx, uri);
        var earlier = (Function<String, Future<?>>) baseline.classLoader()
                .loadClass(ReleaseCycle.class.getName())
                .getConstructor(Vertx.class, String.class)
                .newInstance(vertx, uri);
        Cycle ours = slot -> current.apply("new-" + slot);
        Cycle theirs = slot -> earlier.apply("old-" + slot);
        String what = "the baseline (both with events)";
        // Lets the JVM compile the baseline's classes, and fills the ledgers of both sides alike.
        loops.run(theirs, MANY, 100_000);
        loops.run(ours, MANY, 100_000);
        many(report, what, Duel.fight(loops, ours, theirs, MANY, 16_000));
        one(report, what, Duel.fight(loops, ours, theirs, 1, 1000));
        for (Closeable cycle : List.of(current, (Closeable) earlier)) {
            Future.<Void>future(cycle::close).await(10, TimeUnit.SECONDS);
        }
    }

    private static RedisLink link(Vertx vertx, String uri, String name) {
        return new RedisLink(
                vertx,
                RedisAddress.of(uri, Duration.ofSeconds(5), name),
                RandomGenerator.getDefault(),
                LinkListener.NONE);
    }

    static LockStores stores(Vertx vertx, String uri) {
        return stores(link(vertx, uri, "bench"), link(vertx, uri, "looks"));
    }

    static LockStores stores(RedisLink writes, RedisLink reads) {
        RedisKeys keys = new RedisKeys(
                new LockKeys("", "indexer_lock:"),
                "indexer:events",
                "indexer:history",
                "indexer:history:locks",
                50_000,
                Duration.ofDays(7),
                new DatabaseTag(0));
        return new LockStores(
                List.of(new LockStores.Member(new RedisLockStore(writes, reads, keys), true, Duration.ofSeconds(5))));
    }

    private static LockStores quiet(LockStores stores) {
        return stores.map(
                member -> new LockStores.Member(new QuietStore(member.store()), true, member.commandTimeout()));
    }

    private static void one(Report report, String baseline, Duel duel) {
        Samples ratio = duel.ratio(block -> block.each().median());
        String ours = Samples.micros(duel.ours(block -> block.each().median()).median());
        String theirs = Samples.micros(duel.bare(block -> block.each().median()).median());
        String figure = "p50 %s, theirs %s: × %s".formatted(ours, theirs, ratio.spread("%.2f"));
        String what = "sequential lock and release with ledger updates, compared with " + baseline;
        report.row(what, figure);
    }

    private static void many(Report report, String baseline, Duel duel) {
        Samples ratio = duel.ratio(Loops.Block::perSecond);
        String figure = "%.0f/s, theirs %.0f/s: × %s"
                .formatted(
                        duel.ours(Loops.Block::perSecond).median(),
                        duel.bare(Loops.Block::perSecond).median(),
                        ratio.spread("%.2f"));
        String what = "… " + MANY + " in flight, compared with " + baseline;
        report.row(what, figure);
    }
}
