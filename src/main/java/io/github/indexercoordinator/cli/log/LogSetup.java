package io.github.indexercoordinator.cli.log;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.log.LineEncoder;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/**
 * Sets up logging, unless the user names a Logback file with {@code -Dlogback.configurationFile}. There is no shutdown
 * hook, so a node must call {@link #close()} as its last step.
 */
public final class LogSetup {
    private static final int QUEUED_LINES = 16_384;

    private static final String CONNECTIONS = "io.github.indexercoordinator.store.link";
    /**
     * This logger prints a stack trace for each connection that is abandoned while it is being opened. It is turned
     * off, because the code that opens the connection receives the same failure.
     */
    private static final String REDIS_CONNECTION_MANAGER = "io.vertx.redis.client.impl.RedisConnectionManager";

    /** These loggers warn on a host without a MAC address or network interfaces, which is harmless. */
    private static final List<String> INTERFACE_PROBES =
            List.of("io.netty.util.internal.MacAddressUtil", "io.netty.util.NetUtilInitializations");

    private LogSetup() {}

    /** Makes a command log each connection that it opens or loses. */
    public static void logConnections() {
        logConnections(Level.DEBUG);
    }

    /**
     * Turns off all logging about connections, including refusals by servers, for a command that prints these itself.
     */
    public static void disableConnectionLogging() {
        logConnections(Level.OFF);
    }

    private static void logConnections(Level level) {
        if (!hasUserConfiguration() && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.getLogger(CONNECTIONS).setLevel(level);
        }
    }

    /**
     * Applies the initial setup, which logs warnings and errors to standard error. Standard output is reserved for the
     * command's own output.
     */
    static void forCommand(LoggerContext context) {
        ConsoleAppender<ILoggingEvent> console = console(context, "logfmt", StandardStream.ERR);
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
        // Suppress the warnings about lost connections, because a command reports an unreachable store itself.
        context.getLogger(CONNECTIONS).setLevel(Level.ERROR);
        LoginWarning.collectFrom(context);
        INTERFACE_PROBES.forEach(name -> context.getLogger(name).setLevel(Level.ERROR));
        context.getLogger(REDIS_CONNECTION_MANAGER).setLevel(Level.OFF);
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(console);
    }

    /**
     * Sets up a node's logging, which writes to standard output and never blocks the thread that logs.
     *
     * @param format {@code logfmt} or {@code json}
     */
    public static void forNode(String format, org.slf4j.event.Level level) {
        if (!hasUserConfiguration() && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.reset();
            NeverBlockingAppender appender = new NeverBlockingAppender(context, QUEUED_LINES);
            appender.addAppender(console(context, format, StandardStream.OUT));
            appender.start();
            context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
            setLevel(level);
            context.getLogger(REDIS_CONNECTION_MANAGER).setLevel(Level.OFF);
            INTERFACE_PROBES.forEach(name -> context.getLogger(name).setLevel(Level.ERROR));
            // Vert.x registers one of its pool gauges twice, and Micrometer would warn about that at every start.
            context.getLogger("io.micrometer").setLevel(Level.ERROR);
            // This logger warns about each request that a client pipelines too far ahead, so one client could flood the
            // log.
            context.getLogger("io.netty.channel.AbstractChannelHandlerContext").setLevel(Level.ERROR);
        }
    }

    /** Flushes the queued lines for at most a second, and stops logging. Later messages are lost. */
    public static void close() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.stop();
        }
    }

    static boolean hasUserConfiguration() {
        return System.getProperty("logback.configurationFile") != null;
    }

    /** Changes a node's log level. */
    public static void setLevel(org.slf4j.event.Level level) {
        if (!hasUserConfiguration() && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.convertAnSLF4JLevel(level));
            // Netty's debug output is about buffers and would bury the node's own messages.
            context.getLogger("io.netty").setLevel(level == org.slf4j.event.Level.DEBUG ? Level.INFO : null);
        }
    }

    private static ConsoleAppender<ILoggingEvent> console(LoggerContext context, String format, StandardStream stream) {
        LineEncoder encoder = new LineEncoder();
        encoder.setContext(context);
        encoder.setFormat(format);
        encoder.setPrefix(stream::prefix);
        encoder.start();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setTarget(stream.logbackTarget());
        console.setEncoder(encoder);
        console.start();
        return console;
    }

    /**
     * Writes on its own thread, so that a stalled reader of the log cannot delay a heartbeat. Entries that do not fit
     * in the queue are dropped, and their number is logged later. Job output may fill only half of the queue.
     */
    static final class NeverBlockingAppender extends AsyncAppender {
        private final AtomicLong dropped = new AtomicLong();

        NeverBlockingAppender(LoggerContext context, int queueSize) {
            setContext(context);
            setQueueSize(queueSize);
            setDiscardingThreshold(0);
            setNeverBlock(true);
        }

        @Override
        protected void append(ILoggingEvent event) {
            int room = getRemainingCapacity() - (isJobOutput(event) ? getQueueSize() / 2 : 0);
            if (room <= 0) {
                dropped.incrementAndGet();
                return;
            }
            if (dropped.get() > 0 && room > getQueueSize() / 4) {
                super.append(notice(dropped.getAndSet(0)));
            }
            super.append(event);
        }

        private static boolean isJobOutput(ILoggingEvent event) {
            return event.getMarkerList() != null && event.getMarkerList().contains(LogLine.JOB_OUTPUT);
        }

        private ILoggingEvent notice(long count) {
            Logger logger = ((LoggerContext) getContext()).getLogger(NeverBlockingAppender.class);
            String text = "log lines dropped, because the output was not read fast enough: " + count;
            return new LoggingEvent(NeverBlockingAppender.class.getName(), logger, Level.WARN, text, null, null);
        }
    }
}
