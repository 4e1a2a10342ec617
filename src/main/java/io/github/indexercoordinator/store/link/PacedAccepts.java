package io.github.indexercoordinator.store.link;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.internal.VertxBootstrap;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.spi.VertxMetricsFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A Vert.x transport whose servers accept more connections only after handling the previous ones. Otherwise a flood is
 * accepted and buffered before the first connection can be refused, and exhausts the heap. Connections that wait in the
 * kernel's backlog use no heap.
 */
public final class PacedAccepts extends NioTransport {
    private PacedAccepts() {}

    /**
     * Starts a Vert.x instance with this transport.
     *
     * @param metrics null to collect no metrics
     */
    public static Vertx vertx(VertxOptions options, @Nullable VertxMetricsFactory metrics) {
        VertxBootstrap bootstrap = VertxBootstrap.create().options(options).transport(new PacedAccepts());
        return (metrics == null ? bootstrap : bootstrap.metricsFactory(metrics))
                .init()
                .vertx();
    }

    @Override
    public void configure(TcpConfig options, boolean domainSocket, ServerBootstrap server) {
        super.configure(options, domainSocket, server);
        server.handler(new Pace());
    }

    /** Intercepts each accepted connection, and suspends accepting until the connection's event loop has handled it. */
    private static final class Pace extends ChannelInboundHandlerAdapter {
        private final AtomicInteger unhandled = new AtomicInteger();

        @Override
        public void channelRead(ChannelHandlerContext server, Object connection) {
            server.fireChannelRead(connection);
            Channel accepted = (Channel) connection;
            if (accepted.isOpen()) { // It is already closed if the server is shutting down.
                ChannelConfig accepts = server.channel().config().setAutoRead(false);
                unhandled.incrementAndGet();
                accepted.eventLoop().execute(() -> {
                    if (unhandled.decrementAndGet() == 0) {
                        accepts.setAutoRead(true);
                    }
                });
            }
        }
    }
}
