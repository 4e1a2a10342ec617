package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.RedisSettings.Sentinel;
import io.github.indexercoordinator.config.RedisSettings.Topology;
import java.util.List;

/** Reads the {@code redis} section and reports contradictory settings. */
record RedisReader(Values values, NamedFiles files) {
    RedisSettings read() {
        TlsSettings tls = files.tls(
                Schema.REDIS_TLS_CA, Schema.REDIS_TLS_CERTIFICATE, Schema.REDIS_TLS_KEY, Schema.REDIS_TLS_VERIFY_HOST);
        RedisSettings settings = new RedisSettings(
                values.get(Schema.REDIS_TOPOLOGY),
                values.get(Schema.REDIS_URIS),
                values.get(Schema.REDIS_USERNAME),
                files.secret(Schema.REDIS_PASSWORD, Schema.REDIS_PASSWORD_FILE),
                tls,
                sentinel(tls),
                values.get(Schema.REDIS_COMMAND_TIMEOUT),
                values.get(Schema.REDIS_REQUIRED),
                values.get(Schema.REDIS_WAIT_AFTER_START));
        if (settings.uris().isEmpty() && settings.topology() != Topology.NONE) {
            reportMissingAddress();
        } else if (values.areValid(Schema.REDIS_TOPOLOGY.path(), Schema.REDIS_URIS.path())) {
            checkTopology(
                    settings.topology(), settings.uris(), settings.sentinel().master());
            if ((tls.hasFiles() || settings.sentinel().tls().hasFiles())
                    && settings.uris().stream().noneMatch(StoreUri.REDIS::encrypted)) {
                values.fault(Schema.REDIS_URIS.path(), "redis.tls has no effect on redis://; write rediss://");
            }
        }
        if (tls.verifyHost()
                && settings.uris().stream()
                        .filter(StoreUri.REDIS::encrypted)
                        .anyMatch(uri -> ServerUri.parse(uri).host().contains("_"))) {
            values.fault(
                    Schema.REDIS_URIS.path(),
                    "a TLS certificate cannot be verified for a host name with an underscore;"
                            + " use a different name or set redis.tls.verifyHost: false");
        }
        return settings;
    }

    /**
     * There is no default address, because many servers run their own Redis as a cache, and would share no locks. Nor
     * does {@code mysql.uri} imply {@code topology: none}, which would unsubscribe a fleet from its triggers.
     */
    private void reportMissingAddress() {
        if (values.areValid(Schema.REDIS_TOPOLOGY.path(), Schema.REDIS_URIS.path())
                && !values.hasFaultInSection("redis")) {
            values.fault(
                    Schema.REDIS_URIS.path(),
                    "is not set; name the Redis that all servers share with redis: { uris: redis://HOST:6379/0 },"
                            + " or write redis: { topology: none } for MySQL alone or a single server");
        }
    }

    private Sentinel sentinel(TlsSettings ofServers) {
        TlsSettings own = files.tls(
                Schema.SENTINEL_TLS_CA,
                Schema.SENTINEL_TLS_CERTIFICATE,
                Schema.SENTINEL_TLS_KEY,
                Schema.SENTINEL_TLS_VERIFY_HOST);
        return new Sentinel(
                values.get(Schema.REDIS_SENTINEL_MASTER),
                values.get(Schema.SENTINEL_USERNAME),
                files.secret(Schema.SENTINEL_PASSWORD, Schema.SENTINEL_PASSWORD_FILE),
                own.equals(TlsSettings.STANDARD) ? ofServers : own);
    }

    private void checkTopology(Topology topology, List<String> uris, String master) {
        if (topology != Topology.STANDALONE
                && topology != Topology.NONE
                && uris.stream().anyMatch(StoreUri::isUnixSocket)) {
            values.fault(Schema.REDIS_URIS.path(), "a Unix socket requires topology standalone");
        } else if (topology == Topology.SENTINEL) {
            checkSentinels(uris, master);
        } else if (!master.isEmpty()) {
            values.fault(Schema.REDIS_SENTINEL_MASTER.path(), "requires topology sentinel");
        } else if (topology == Topology.CLUSTER
                && uris.stream().anyMatch(uri -> !ServerUri.parse(uri).path().matches("/?0?"))) {
            values.fault(Schema.REDIS_URIS.path(), "Redis Cluster supports only database 0");
        } else if (topology == Topology.REDLOCK) {
            checkMembers(uris);
        } else if (topology == Topology.STANDALONE && uris.size() > 1) {
            values.fault(Schema.REDIS_URIS.path(), "topology standalone takes one address, not " + uris.size());
        }
    }

    private void checkMembers(List<String> uris) {
        if (uris.size() < 3 || uris.size() > 7 || uris.size() % 2 == 0) {
            values.fault(
                    Schema.REDIS_URIS.path(),
                    "topology redlock takes 3, 5 or 7 independent servers, not " + uris.size()
                            + (uris.size() % 2 == 0 ? ": an even number adds no fault tolerance" : ""));
        }
        if (uris.stream()
                        .map(ServerUri::parse)
                        .map(uri -> uri.host() + ":" + uri.portOr(6379))
                        .distinct()
                        .count()
                < uris.size()) {
            values.fault(Schema.REDIS_URIS.path(), "lists a server twice; topology redlock needs independent servers");
        }
    }

    private void checkSentinels(List<String> uris, String master) {
        if (master.isEmpty()) {
            values.fault(
                    Schema.REDIS_SENTINEL_MASTER.path(),
                    "is required with topology sentinel: the name in \"sentinel monitor NAME …\"");
        }
        if (uris.stream().map(ServerUri::parse).anyMatch(uri -> uri.port() < 0)) {
            values.fault(Schema.REDIS_URIS.path(), "must name the sentinels' ports, usually 26379");
        }
        if (uris.stream()
                        .map(ServerUri::parse)
                        .map(uri -> uri.scheme() + uri.path())
                        .distinct()
                        .count()
                > 1) {
            values.fault(
                    Schema.REDIS_URIS.path(),
                    "must all have the same scheme and database number, which also apply to the primary");
        }
    }
}
