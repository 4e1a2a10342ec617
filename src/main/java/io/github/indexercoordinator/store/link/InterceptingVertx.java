package io.github.indexercoordinator.store.link;

import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.VertxWrapper;
import io.vertx.core.internal.net.NetClientInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.function.Function;

/**
 * A Vert.x wrapper that intercepts calls to the TCP clients created through it. The Redis and MySQL libraries create
 * such clients but do not expose them.
 */
final class InterceptingVertx extends VertxWrapper {
    private final Function<NetClient, InvocationHandler> interceptor;

    InterceptingVertx(Vertx vertx, Function<NetClient, InvocationHandler> interceptor) {
        super((VertxInternal) vertx);
        this.interceptor = interceptor;
    }

    @Override
    public NetClient createNetClient(NetClientOptions options) {
        return (NetClient) Proxy.newProxyInstance(
                NetClient.class.getClassLoader(),
                new Class<?>[] {NetClientInternal.class},
                interceptor.apply(super.createNetClient(options)));
    }
}
