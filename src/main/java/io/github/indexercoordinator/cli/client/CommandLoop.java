package io.github.indexercoordinator.cli.client;

import io.github.indexercoordinator.store.link.PacedAccepts;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.file.FileSystemOptions;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The event loop on which a CLI command does its work while the main thread waits. Never call {@link #await} from the
 * loop itself, because it blocks.
 */
public final class CommandLoop implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Vertx vertx;
    private final Context context;

    /**
     * Starts a minimal Vert.x instance. It omits what only a node needs, because startup dominates a command's run
     * time.
     */
    public CommandLoop() {
        this(0);
    }

    /**
     * Starts a minimal Vert.x instance with extra event loops.
     *
     * @param connectionLoops the number of additional event loops for store connections
     */
    public CommandLoop(int connectionLoops) {
        // Use the JVM's resolver, because Vert.x's resolver queries the network even for names in /etc/hosts.
        System.setProperty("vertx.disableDnsResolver", "true");
        // Disable the JVM's DNS cache, because a server's address may change during a long command.
        System.setProperty("sun.net.inetaddr.ttl", "0");
        vertx = PacedAccepts.vertx(
                new VertxOptions()
                        .setEventLoopPoolSize(1 + connectionLoops)
                        .setWorkerPoolSize(1)
                        .setInternalBlockingPoolSize(2)
                        // Loading classes takes seconds on a busy host, and cron would mail the warning about it.
                        .setMaxEventLoopExecuteTime(Long.MAX_VALUE)
                        .setAddressResolverOptions(new AddressResolverOptions())
                        .setFileSystemOptions(new FileSystemOptions()
                                .setClassPathResolvingEnabled(false)
                                .setFileCachingEnabled(false)),
                null);
        context = vertx.getOrCreateContext();
    }

    public Vertx vertx() {
        return vertx;
    }

    /** Runs an action on the event loop. May be called from any thread. */
    public void hop(Runnable action) {
        context.runOnContext(now -> action.run());
    }

    /**
     * Runs work on the event loop and blocks the calling thread until it completes. Throws the cause if the work fails.
     */
    public <T> T await(Supplier<Future<T>> work) throws Exception {
        Promise<T> result = Promise.promise();
        hop(() -> Future.succeededFuture().compose(start -> work.get()).onComplete(result));
        try {
            return result.future().toCompletionStage().toCompletableFuture().get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof Exception cause ? cause : failed;
        }
    }

    @Override
    public void close() {
        // Blocking work, such as the TLS setup of a reconnect, can finish after its event loop has shut down. Ignore
        // the resulting RejectedExecutionException.
        Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("vert.x-"))
                .forEach(thread -> thread.setUncaughtExceptionHandler(CommandLoop::ignoreLateResult));
        // A client that hangs while closing must not keep the command from exiting.
        vertx.close()
                .toCompletionStage()
                .toCompletableFuture()
                .completeOnTimeout(null, CLOSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private static void ignoreLateResult(Thread thread, Throwable failure) {
        if (!(failure instanceof RejectedExecutionException)) {
            thread.getThreadGroup().uncaughtException(thread, failure);
        }
    }
}
