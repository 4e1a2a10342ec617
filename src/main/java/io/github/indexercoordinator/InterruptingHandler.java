package io.github.indexercoordinator;

import io.vertx.core.Future;

/** Runs a {@link BlockingJob} on the calling thread, and turns a stop request into an interrupt. */
record InterruptingHandler(BlockingJob job) implements JobHandler {
    @Override
    public Future<?> run(JobContext context) {
        Call call = new Call();
        // This listener is registered first, so the job's own listeners cannot delay the interrupt.
        context.stopRequested().onSuccess(requested -> call.interrupt());
        try {
            job.run(context);
            return Future.succeededFuture();
        } catch (Exception failure) {
            return Future.failedFuture(failure);
        } finally {
            call.finish();
        }
    }

    /** Keeps an interrupt from reaching whatever the thread does after the job has returned. */
    private static final class Call {
        private final Thread thread = Thread.currentThread();
        private boolean finished;

        synchronized void interrupt() {
            if (!finished) {
                thread.interrupt();
            }
        }

        synchronized void finish() {
            finished = true;
            var unused = Thread.interrupted();
        }
    }
}
