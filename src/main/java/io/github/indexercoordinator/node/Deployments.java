package io.github.indexercoordinator.node;

import io.vertx.core.Future;
import io.vertx.core.Vertx;

/** Undeploys verticles that {@link Vertx#close} may be undeploying at the same time. */
public final class Deployments {
    private Deployments() {}

    /** Completes when the verticle has stopped, even if it was already undeployed. */
    public static Future<Void> undeploy(Vertx vertx, String deployment) {
        return vertx.undeploy(deployment).recover(cause -> {
            boolean gone = cause instanceof IllegalStateException
                    && !vertx.deploymentIDs().contains(deployment);
            return gone ? Future.succeededFuture() : Future.failedFuture(cause);
        });
    }
}
