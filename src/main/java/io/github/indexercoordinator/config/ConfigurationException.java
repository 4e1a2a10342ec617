package io.github.indexercoordinator.config;

import java.util.List;

/** The configuration is invalid. The message lists every fault, with its location and remedy. */
public final class ConfigurationException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient List<String> faults;

    /**
     * Reports one or more faults.
     *
     * @param faults one line for each
     */
    public ConfigurationException(List<String> faults) {
        super(String.join("\n", faults));
        this.faults = List.copyOf(faults);
    }

    /** {@return one line for each fault, in the order of the file} */
    public List<String> faults() {
        return faults;
    }
}
