package io.github.indexercoordinator.config;

/** A Magento installation cannot be read. */
public final class InstallationException extends Exception {
    private static final long serialVersionUID = 1L;

    /**
     * Reports a fault.
     *
     * @param message what is wrong and what to do, without secrets
     */
    public InstallationException(String message) {
        super(message);
    }
}
