package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.store.link.LoginGate.Failure;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioChannelOption;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetClient;
import io.vertx.mysqlclient.MySQLException;
import java.lang.reflect.InvocationHandler;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import jdk.net.ExtendedSocketOptions;

/**
 * Observes how far a MySQL login gets. The Vert.x client's errors do not show that, and the client cannot decode an
 * error that the server sends in place of its greeting. Used on the connection's event loop.
 */
final class MysqlHandshake {
    private static final int HEADER_BYTES = 4;
    private static final int ERROR_TEXT_OFFSET = HEADER_BYTES + 3;
    private static final byte ERROR_PACKET = (byte) 0xFF;
    private static final int KEEPALIVE_SECONDS = 5;

    /** "Bad handshake", and the errors of reading and writing packets. */
    private static final Set<Integer> PROTOCOL_ERRORS = Set.of(1043, 1156, 1157, 1158, 1159, 1160, 1161);

    private boolean connected;
    private boolean greeted;
    private Optional<LinkFailure> refusal = Optional.empty();

    /** The error that replaced the greeting, as for a blocked host or too many connections. */
    Optional<LinkFailure> refusal() {
        return refusal;
    }

    Failure classify(Throwable cause) {
        if (cause instanceof TimeoutException) {
            return connected ? Failure.SILENT : Failure.HARMLESS;
        }
        boolean denied = cause instanceof MySQLException error && !PROTOCOL_ERRORS.contains(error.getErrorCode());
        // A proxy without a server closes the connection before any greeting.
        return !greeted || denied || cause instanceof CancellationException ? Failure.HARMLESS : Failure.ABORTED;
    }

    /**
     * Wraps Vert.x so that this object observes the sockets opened through it. The client's connection factory offers
     * no other access to a socket before the login has succeeded.
     */
    Vertx observing(Vertx vertx) {
        return new InterceptingVertx(vertx, this::observingCallsTo);
    }

    private InvocationHandler observingCallsTo(NetClient client) {
        return (proxy, method, arguments) -> {
            Object result = method.invoke(client, arguments);
            return method.getName().equals("connect") ? ((Future<?>) result).map(this::observe) : result;
        };
    }

    private Object observe(Object socket) {
        connected = true;
        greeted = false;
        Channel channel = ((NetSocketInternal) socket).channelHandlerContext().channel();
        // A waiting login sends nothing, so it needs TCP keepalive to notice that another machine has taken over the
        // address.
        channel.config().setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), KEEPALIVE_SECONDS);
        channel.config().setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), KEEPALIVE_SECONDS);
        channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                readFirstPacket(((ByteBuf) message).slice());
                context.pipeline().remove(this);
                context.fireChannelRead(message);
            }
        });
        return socket;
    }

    private void readFirstPacket(ByteBuf packet) {
        int textBytes = packet.readableBytes() - ERROR_TEXT_OFFSET;
        greeted = textBytes < 0 || packet.getByte(HEADER_BYTES) != ERROR_PACKET;
        if (!greeted) {
            refusal = Optional.of(MysqlErrors.of(
                    packet.getUnsignedShortLE(HEADER_BYTES + 1),
                    packet.toString(ERROR_TEXT_OFFSET, textBytes, StandardCharsets.UTF_8)));
        }
    }
}
