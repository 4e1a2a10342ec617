package example;

import io.github.indexercoordinator.EmbeddedNode;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.SmartLifecycle;
import org.springframework.stereotype.Component;

/** Starts the node after the application's other beans, and stops it before them. */
@Component
@DependsOnDatabaseInitialization // Flyway must run before the node creates its table, even with lazy beans.
public class Jobs implements SmartLifecycle, HealthIndicator {
    // Resolved late, so that a bean that a job uses can inject this class without a cycle.
    private final ObjectProvider<EmbeddedNode.Builder> builder;
    private volatile EmbeddedNode node;

    Jobs(ObjectProvider<EmbeddedNode.Builder> builder) {
        this.builder = builder;
    }

    /** Returns the running node. Do not keep it, because a restart of the context replaces it. */
    public EmbeddedNode node() {
        EmbeddedNode current = node;
        if (current == null) {
            throw new IllegalStateException("the node is not running");
        }
        return current;
    }

    @Override
    public void start() {
        node = builder.getObject().start().await();
    }

    /** Blocks, so that Spring's timeout per shutdown phase cannot cut {@code stop.wait} short. */
    @Override
    public void stop() {
        if (node != null) {
            node.stop();
            node = null;
        }
    }

    @Override
    public boolean isRunning() {
        return node != null;
    }

    @Override
    public Health health() {
        EmbeddedNode current = node;
        return (current != null && current.isReady() ? Health.up() : Health.down()).build();
    }
}
