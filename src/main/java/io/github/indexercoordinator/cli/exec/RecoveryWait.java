package io.github.indexercoordinator.cli.exec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.time.BootClock;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Makes {@code exec} honor the wait that follows when Redis restarts without its data. With {@code waitAfterStart: false}, a new JVM
 * ignores an earlier restart, so it asks the local node before it takes any lock.
 */
public record RecoveryWait(Path socket, BootClock clock) {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration SLOT_REPLY_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /**
     * Blocks while the local node refuses new locks, and returns what is then left of {@code timeout}.
     *
     * @param onWait receives the reason, if the call has to wait
     */
    public Duration await(String lock, Duration timeout, Consumer<String> onWait) throws InterruptedException {
        Optional<String> reason = refusal(lock);
        if (reason.isEmpty()) {
            return timeout;
        }
        onWait.accept(reason.get());
        Duration start = clock.now();
        do {
            Thread.sleep(POLL_INTERVAL.toMillis());
        } while (refusal(lock).isPresent());
        return Collections.max(List.of(Duration.ZERO, timeout.minus(clock.now().minus(start))));
    }

    /** Returns why the local node refuses this lock; empty if it does not refuse it, or is down. */
    public Optional<String> refusal(String lock) {
        return CompletableFuture.supplyAsync(() -> ask("recovering " + lock))
                .completeOnTimeout(Optional.empty(), REPLY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join()
                .filter(reply -> reply.startsWith("ok "))
                .map(reply -> reply.substring("ok ".length()));
    }

    /**
     * Forwards a call that found the stores down, so that the local node reports the missed run. The node never grants
     * this request.
     */
    public void reportMissedSlot(String job, Duration slot, Instant called, Duration uptime) {
        String request = "slot " + slot.toSeconds() + " " + called.getEpochSecond() + " " + uptime.toMillis() / 1000.0
                + " " + job + " cannot-start";
        var unused = CompletableFuture.supplyAsync(() -> ask(request))
                .completeOnTimeout(Optional.empty(), SLOT_REPLY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private Optional<String> ask(String request) {
        try (SocketChannel node = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            node.write(UTF_8.encode(request + "\n"));
            return Optional.ofNullable(new BufferedReader(Channels.newReader(node, UTF_8)).readLine());
        } catch (IOException noNode) {
            return Optional.empty();
        }
    }
}
