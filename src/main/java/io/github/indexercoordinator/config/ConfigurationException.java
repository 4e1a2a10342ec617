package io.github.indexercoordinator.config;

import java.util.List;
import java.util.Optional;

/** The configuration is invalid. The message lists every fault, with its location and remedy. */
public final class ConfigurationException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient List<String> faults;
    private final transient Optional<Configuration> remainder;

    /**
     * Reports one or more faults.
     *
     * @param faults one line for each
     */
    public ConfigurationException(List<String> faults) {
        this(faults, Optional.empty());
    }

    ConfigurationException(List<String> faults, Optional<Configuration> remainder) {
        super(String.join("\n", faults));
        this.faults = List.copyOf(faults);
        this.remainder = remainder;
    }

    /** {@return one line for each fault; the faults of one file are sorted by line number} */
    public List<String> faults() {
        return faults;
    }

    /**
     * {@return the partial configuration if only included files are invalid; otherwise empty} Its lock store settings
     * are complete, because an included file cannot contain any. Jobs may be missing or have wrong settings, so it must
     * not be used to run jobs or to select all of them.
     */
    public Optional<Configuration> remainder() {
        return remainder;
    }
}
