package io.github.indexercoordinator.indexer;

/** The receiver of a Java job's output, which also takes its exception. */
public interface HandlerOutput {
    /** The job has thrown this. The lines that follow are its stack trace, which the log needs only once. */
    void failed(Throwable failure);
}
