package io.github.indexercoordinator.store.link;

import java.net.UnknownHostException;
import java.util.List;

/** Creates failures that a test could otherwise cause only with network traffic that leaves the loopback interface. */
public final class LinkFailures {
    private LinkFailures() {}

    /**
     * Returns the failure that a connection reports to its caller when the name lookup of one of several servers has
     * failed.
     */
    public static LinkFailure unknownHost() {
        LinkFailure lookup = RedisErrors.of(new UnknownHostException("radis"));
        LinkFailure all = LinkFailure.combine(List.of(LinkFailure.notSent("connection refused"), lookup));
        return all.reworded(all.kind(), "no connection: " + all.getMessage()).beforeSending();
    }
}
