package io.github.indexercoordinator.cli.log;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.core.spi.ContextAwareBase;

/**
 * Configures Logback when it starts, which finds this class as a service. Without it, Logback would print DEBUG
 * messages to standard output until the configuration is loaded. An XML file would prevent that too, but parsing it
 * would delay every command.
 */
public final class FirstConfigurator extends ContextAwareBase implements Configurator {
    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (LogSetup.hasUserConfiguration()) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        LogSetup.forCommand(context);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
}
