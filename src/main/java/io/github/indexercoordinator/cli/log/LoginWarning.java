package io.github.indexercoordinator.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.github.indexercoordinator.store.link.RefusedLogin;
import java.util.Collection;
import java.util.Optional;

/**
 * Remembers a refused MySQL login until the command ends. Some commands report the refusal themselves. Any other
 * command has worked without MySQL, and prints one warning at its end. The state is global to the process, like the
 * log. Thread-safe.
 */
public final class LoginWarning {
    private static volatile Optional<String> refusal = Optional.empty();
    private static volatile boolean reported;

    private LoginWarning() {}

    static void collectFrom(LoggerContext context) {
        AppenderBase<ILoggingEvent> collector = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                refusal = Optional.of(event.getFormattedMessage());
            }
        };
        collector.setContext(context);
        collector.start();
        Logger logger = context.getLogger(RefusedLogin.class);
        logger.setLevel(Level.DEBUG);
        logger.setAdditive(false);
        logger.addAppender(collector);
    }

    /** Marks the refusal as reported if these printed lines contain it, even if its message is wrapped across lines. */
    public static void printed(Collection<String> lines) {
        if (refusal.isPresent()
                && RefusedLogin.isReportedIn(String.join(" ", lines).replaceAll("\\s+", " "))) {
            reported = true;
        }
    }

    /** The refusal, unless the command has printed it. */
    public static Optional<String> unreported() {
        return refusal.filter(message -> !reported);
    }
}
