package io.github.indexercoordinator.store.link;

/** Advice to the operator on a failure of Redis or MySQL. It appears in the log, in problems and in {@code doctor}. */
public enum LinkAdvice {
    REDIS(
            "redis.uris",
            "redis.tls.ca",
            "correct the address, the database number or the password in the configuration"),
    MYSQL("mysql.uri", "mysql.tls.ca", "see docs/reference/mysql.md for the required table and grants");

    public static final String GRANT =
            "grant the missing permissions; docs/reference/redis.md has the complete ACL SETUSER command";
    public static final String LINKAGE = "use the versions of Vert.x and Netty that the coordinator depends on";

    private final String uriKey;
    private final String caKey;
    private final String forOtherFaults;

    LinkAdvice(String uriKey, String caKey, String forOtherFaults) {
        this.uriKey = uriKey;
        this.caKey = caKey;
        this.forOtherFaults = forOtherFaults;
    }

    public static LinkAdvice forStore(String name) {
        return name.equals("mysql") ? MYSQL : REDIS;
    }

    public String on(LinkFailure failure) {
        return switch (failure.code()) {
            case "WRONGPASS" ->
                "Redis refuses the login: check the user name and password in the configuration against the server's ACL";
            case "NOAUTH" -> "Redis refuses a login without a password: set redis.password or redis.passwordFile";
            case "NOPERM" -> GRANT;
            case "CROSSSLOT" -> "use the same namespace on every node; see docs/reference/redis.md";
            case "MISCONF" -> "free space on its disk; Redis then accepts writes again";
            case "OOM" -> "free memory, or raise maxmemory (on a managed service, choose a larger instance)";
            case "NOREPLICAS" -> "restore its replicas, or lower min-replicas-to-write";
            case "1045", "1698", "1130", "1524", RefusedLogin.UNSUPPORTED_METHOD ->
                "MySQL refuses the login: check the user and password, and that the account may connect from this host";
            case "1129" ->
                "this host has exceeded max_connect_errors: check its TLS settings and the network, then run mysqladmin flush-hosts on the server";
            case "1044", "1049" -> "check the database in mysql.uri, and whether the user may use it";
            case "1205" -> "a backup or another session has locked the table; see SHOW PROCESSLIST";
            case "1047" -> "connect to a Galera member that has quorum";
            case "READONLY", "1290" -> "point " + uriKey + " at the primary, or wait if a failover is in progress";
            case "1036", "1836", "1874" ->
                "point mysql.uri at the writer; a server with innodb_read_only, such as an Aurora reader, cannot hold locks";
            case "1665" -> "set binlog_format=ROW on the server";
            case LinkFailure.TLS, LinkFailure.TLS_INTERRUPTED ->
                "check " + caKey + ", the host name in " + uriKey + " and the client certificate";
            case "FILE" -> "make sure the file exists and the node's user can read it";
            case LinkFailure.LINKAGE -> LINKAGE;
            case LinkFailure.UNFIT ->
                this == REDIS ? "check redis.topology, redis.uris and redis.sentinelMaster" : forOtherFaults;
            default -> {
                if (failure.isLookupTimeout()) {
                    yield "check the name in " + uriKey
                            + ", and the name servers and search domains in /etc/resolv.conf";
                }
                if (failure.isUnknownHost()) {
                    yield "correct the name in " + uriKey;
                }
                yield failure.kind() == LinkFailure.Kind.FAULT
                        ? forOtherFaults
                        : "check that the server is running, is reachable, and accepts these credentials";
            }
        };
    }
}
