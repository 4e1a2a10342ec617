package io.github.indexercoordinator.store.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.vertx.mysqlclient.impl.codec.MySQLCodec;
import io.vertx.sqlclient.SqlConnection;
import java.lang.reflect.Field;
import java.net.ProtocolException;

/**
 * Closes a MySQL connection whose server requests a file. A server may answer any query with such a request (LOCAL
 * INFILE), and the Vert.x client has no option to refuse it. The guard withholds the request from the client, which
 * would otherwise reveal the file's size even if it could not open the file.
 */
final class LocalInfileGuard extends ChannelInboundHandlerAdapter {
    private static final int HEADER_BYTES = 4;

    /** The first byte of a file request, and also of a result row whose first column is NULL. */
    private static final byte REQUEST_OR_NULL = (byte) 0xFB;

    private final MySQLCodec codec;
    private final Field queryState = queryStateField();

    private LocalInfileGuard(MySQLCodec codec) {
        this.codec = codec;
    }

    /**
     * Installs the guard. Call this before the first query. Throws if the client's internals have changed, so that the
     * login fails.
     */
    static SqlConnection protect(SqlConnection connection) {
        ChannelPipeline pipeline = MysqlClient.channel(connection).pipeline();
        // At this position, each message is one complete, decrypted packet.
        pipeline.addAfter("packetDecoder", "localInfileGuard", new LocalInfileGuard(pipeline.get(MySQLCodec.class)));
        return connection;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws IllegalAccessException {
        ByteBuf packet = (ByteBuf) message;
        if (packet.readableBytes() > HEADER_BYTES
                && packet.getByte(packet.readerIndex() + HEADER_BYTES) == REQUEST_OR_NULL
                && !expectsRow()) {
            packet.release();
            context.fireExceptionCaught(new ProtocolException("refused the server's request for a local file"
                    + " (LOCAL INFILE); check that mysql.uri points to your database"));
            var unused = context.close();
        } else {
            context.fireChannelRead(packet);
        }
    }

    /**
     * Whether the client is waiting for a result row. This reads the client's own state, because a server could make a
     * second parser disagree with the client.
     */
    private boolean expectsRow() throws IllegalAccessException {
        Object command = codec.peek();
        return queryState.getDeclaringClass().isInstance(command)
                && queryState.get(command) instanceof Enum<?> state
                && state.name().equals("HANDLING_ROW_DATA_OR_END_PACKET");
    }

    private static Field queryStateField() {
        try {
            Field field = Class.forName(MySQLCodec.class.getPackageName() + ".QueryMySQLCommandBase")
                    .getDeclaredField("commandHandlerState");
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException e) {
            // The exception has no cause, because login errors show only the root cause.
            throw new IllegalStateException("unsupported version of vertx-mysql-client (" + e
                    + "); use the version that indexer-coordinator depends on");
        }
    }
}
