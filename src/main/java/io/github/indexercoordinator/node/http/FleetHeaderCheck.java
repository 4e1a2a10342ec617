package io.github.indexercoordinator.node.http;

import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;

/**
 * Rejects a request from a command that is configured for a different fleet. If two shops share a host, the node on the
 * default port could otherwise run the other shop's job. Requests without the header are accepted.
 *
 * @param fleet this node's fleet id
 */
public record FleetHeaderCheck(String fleet) implements HttpRoutes {
    /** Carries the fleet id from the command's configuration. */
    public static final String HEADER = "Coordinator-Fleet";

    @Override
    public void mount(Router router) {
        router.route("/api/*").handler(this::check);
    }

    private void check(RoutingContext request) {
        String expected = request.request().getHeader(HEADER);
        if (expected != null && !expected.equals(fleet)) {
            throw new HttpException(
                    409,
                    "this node belongs to another fleet: its namespace or lock stores differ"
                            + " from this command's configuration (-c)");
        }
        request.next();
    }
}
