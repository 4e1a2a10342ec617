package io.github.indexercoordinator.bench;

import static io.github.indexercoordinator.testing.Eventually.eventually;

import io.github.indexercoordinator.testing.RedisGroup;
import io.github.indexercoordinator.testing.Site;
import java.util.Locale;

/** Measures the time from a replica's promotion until three nodes have moved all their connections to it. */
final class SentinelPart implements Bench.Part {
    private enum Fault {
        KILLED,
        FROZEN,
        ISOLATED,
        SWITCHED
    }

    @Override
    public void measure(Site site, Report report) throws Exception {
        for (Fault fault : Fault.values()) {
            try (RedisGroup group = new RedisGroup()) {
                group.start();
                report.row(
                        "Promotion until the nodes have reconnected, primary "
                                + fault.name().toLowerCase(Locale.ROOT),
                        "%.1f s".formatted(secondsToReconnect(site, group, fault)));
                site.stopNodes();
            }
        }
    }

    private static double secondsToReconnect(Site site, RedisGroup group, Fault fault) throws Exception {
        int ofRedisServers = group.firstProxy().connections();
        site.startNodes("""
                redis: { topology: sentinel, sentinelMaster: %s, waitAfterStart: false, uris: %s }
                jobs: { feed: { command: ["true"], directory: / } }
                """.formatted(RedisGroup.NAME, group.uris()), "web1", "web2", "web3");
        long connections = RedisGroup.nodeConnections(group.first());
        switch (fault) {
            case KILLED -> group.first().kill();
            case FROZEN -> group.first().freeze();
            case ISOLATED -> group.firstProxy().cutOff(ofRedisServers);
            case SWITCHED -> group.switchOver();
        }
        eventually("the promotion", group::isReplicaPromoted);
        long start = System.nanoTime();
        eventually("the nodes reconnect", () -> RedisGroup.nodeConnections(group.second()) >= connections);
        return (System.nanoTime() - start) / 1e9;
    }
}
