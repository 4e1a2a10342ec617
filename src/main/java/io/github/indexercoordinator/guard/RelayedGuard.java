package io.github.indexercoordinator.guard;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A command whose guard was started by a client process on this host. The client forwards the node's control lines to
 * the guard and echoes them to the node. It also forwards the guard's status lines. When the client receives a signal,
 * it notifies the node, and passes the signal on after the node's confirmation or a short wait. Used from one context.
 */
public final class RelayedGuard implements GuardedProcess {
    private static final Pattern UNTIL = Pattern.compile("until \\d+ (\\d{1,15})");
    private static final Pattern EMPTY = Pattern.compile("empty \\d{1,3}( ended)?( children)?");
    private static final Pattern SIGNAL = Pattern.compile("signal (INT|TERM|HUP)");
    private static final Executor THREADS = DaemonThreads.pool("guard");

    private final Consumer<String> lines;
    private final BootClock clock;
    private final Promise<Ending> ended = Promise.promise();
    private final Promise<Void> aboutToKillChildren = Promise.promise();
    private Consumer<String> signals = this::signal;
    private @Nullable RunProcesses processes;
    private @Nullable GuardTerm term;
    private List<String> killedPrograms = List.of();
    private boolean stopped;
    private boolean refused;
    /** The newest kill deadline that the client has echoed. */
    private Duration echoedDeadline = Duration.ZERO;

    /** @param lines sends a line to the client */
    public RelayedGuard(Consumer<String> lines, BootClock clock) {
        this.lines = lines;
        this.clock = clock;
    }

    /**
     * Sends the first deadlines.
     *
     * @param owner the run's owner token, by which its processes are found. A restarted node does not know the random
     *     variable by which the guard finds them.
     * @param announcedSignals receives each signal that the client reports, and must call {@link #signal} once the
     *     command may receive it
     */
    public void attach(String owner, GuardTerm first, Consumer<String> announcedSignals) {
        processes = new RunProcesses(Path.of("/proc"), "INDEXER_LOCK_OWNER=" + owner, Optional.empty(), clock);
        signals = announcedSignals;
        extend(first);
    }

    @Override
    public Future<Set<TcpConnection>> connections() {
        return Future.fromCompletionStage(
                CompletableFuture.supplyAsync(requireNonNull(processes)::connections, THREADS));
    }

    @Override
    public Future<Void> aboutToKillChildren() {
        return aboutToKillChildren.future();
    }

    @Override
    public void killChildren() {
        lines.accept("proceed");
    }

    /**
     * Sends new deadlines. A client counts as disconnected once the last deadline that it has echoed has passed.
     * Otherwise, a suspended client would keep its locks.
     */
    @Override
    public void extend(GuardTerm newTerm) {
        if (term == null) {
            echoedDeadline = newTerm.killBy();
        } else if (clock.now().compareTo(echoedDeadline) > 0) {
            onDisconnect();
        }
        term = newTerm;
        lines.accept(ControlLines.until(newTerm, stopped));
    }

    @Override
    public void stop() {
        stopped = true;
        lines.accept(ControlLines.until(requireNonNull(term), true));
    }

    @Override
    public void signal(String name) {
        lines.accept("signal " + name);
    }

    /** Receives a line from the client, even before {@link #attach}. Unknown lines are ignored. */
    public void onLine(String line) {
        Matcher until = UNTIL.matcher(line);
        Matcher signal = SIGNAL.matcher(line);
        if (until.matches()) {
            echoedDeadline = Duration.ofMillis(10 * Long.parseLong(until.group(1)));
        } else if (signal.matches()) {
            signals.accept(signal.group(1));
        } else if (line.equals("refused")) {
            refused = true;
        } else if (line.equals("lingering")) {
            aboutToKillChildren.tryComplete();
        } else if (line.startsWith("killed ")) {
            killedPrograms = Stream.of(line.split(" ")).skip(1).toList();
        } else if (EMPTY.matcher(line).matches()) {
            ended.tryComplete(Ending.read(line.split(" ", -1)).withKilledPrograms(killedPrograms));
        }
    }

    /** Whether the client or its guard has not started the command, because the first deadlines came too late. */
    public boolean hasRefused() {
        return refused;
    }

    /**
     * Fails {@link #ended}. The guard stops the command but can no longer confirm the exit, so the locks must be left
     * to expire.
     */
    public void onDisconnect() {
        ended.tryFail(new UnprovenEndException("the exec process is gone; its guard will stop the command"));
    }

    @Override
    public Future<Ending> ended() {
        return ended.future();
    }
}
