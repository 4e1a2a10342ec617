package io.github.indexercoordinator.config;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's active configuration, which a reload replaces. Keep this object and call {@link #current()} for each use
 * instead of keeping a copy. Thread-safe.
 */
public final class LiveConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(LiveConfiguration.class);

    private final List<Consumer<Configuration>> listeners = new CopyOnWriteArrayList<>();
    private final Redactor redactor;
    private volatile Configuration current;
    private volatile ReloadStatus reloadStatus = ReloadStatus.APPLIED;

    /**
     * Starts with this configuration.
     *
     * @param initial active until the first reload
     */
    public LiveConfiguration(Configuration initial) {
        current = initial;
        redactor = new Redactor(initial, System.getenv());
    }

    /** {@return the redactor that masks the secrets of every configuration that this node has used} */
    public Redactor redactor() {
        return redactor;
    }

    /** {@return the active configuration} */
    public Configuration current() {
        return current;
    }

    /** {@return the current jobs by name, in file order} */
    public Map<String, IndexerSettings> jobs() {
        return current.indexers();
    }

    /** {@return the result of the last reload} */
    public ReloadStatus reloadStatus() {
        return reloadStatus;
    }

    /**
     * Registers a listener that is called after each reload, on the reloading thread. The listener must not block.
     *
     * @param listener receives the new configuration
     */
    public void onChange(Consumer<Configuration> listener) {
        listeners.add(listener);
    }

    /**
     * Activates a configuration. Only the node's job registry calls this.
     *
     * @param next the new configuration
     */
    public void replace(Configuration next) {
        current = next;
        for (Consumer<Configuration> listener : listeners) {
            try {
                listener.accept(next);
            } catch (RuntimeException e) {
                LOG.error("a component could not apply the reloaded configuration", e);
            }
        }
    }

    /**
     * Records the result of a reload.
     *
     * @param status the result
     */
    public void report(ReloadStatus status) {
        reloadStatus = status;
    }
}
