package io.github.indexercoordinator.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.slf4j.LoggerFactory;

/** Makes every log entry throw an {@code Error}, and captures standard error, until closed. */
public final class BrokenLog implements AutoCloseable {
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Level levelBefore = root.getLevel();
    private final PrintStream streamBefore = System.err;
    private final ByteArrayOutputStream captured = new ByteArrayOutputStream();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            throw new NoSuchMethodError("the log is broken");
        }
    };

    public BrokenLog() {
        System.setErr(new PrintStream(captured, /* autoFlush= */ true, UTF_8));
        root.setLevel(Level.INFO);
        appender.start();
        root.addAppender(appender);
    }

    public String standardError() {
        return captured.toString(UTF_8);
    }

    @Override
    public void close() {
        root.detachAppender(appender);
        root.setLevel(levelBefore);
        System.setErr(streamBefore);
    }
}
