package io.github.indexercoordinator.indexer;

/** Implemented by an output receiver that also accepts the exception of a job's Java handler. */
public interface HandlerOutput {
    /**
     * Reports the exception that the handler threw. The lines that follow are its stack trace, which must not be logged
     * a second time.
     */
    void failed(Throwable failure);
}
