package io.github.indexercoordinator.store.link;

import java.net.UnknownHostException;
import java.util.List;

/** Failures that a test could otherwise cause only with traffic beyond loopback. */
public final class LinkFailures {
    private LinkFailures() {}

    /** A failed name lookup of one server among several, wrapped as a connection reports it to its caller. */
    public static LinkFailure unknownHost() {
        LinkFailure lookup = RedisErrors.of(new UnknownHostException("radis"));
        LinkFailure all = LinkFailure.combine(List.of(LinkFailure.notSent("connection refused"), lookup));
        return all.reworded(all.kind(), "no connection: " + all.getMessage()).beforeSending();
    }
}
