package io.github.indexercoordinator.guard;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A command whose guard another process of this host starts, as a small process of {@code exec} does: that one passes on each line that we
 * say, says it to us as well, and what the guard says. Any other line is skipped. It
 * announces each signal, and passes it on when we confirm or after a short time. Used from one context.
 */
public final class RelayedGuard implements GuardedProcess {
    private static final Pattern UNTIL = Pattern.compile("until \\d+ (\\d{1,15})");
    private static final Pattern EMPTY = Pattern.compile("empty \\d{1,3}( ended)?( children)?");
    private static final Pattern SIGNAL = Pattern.compile("signal (INT|TERM|HUP)");

    private final Consumer<String> lines;
    private final BootClock clock;
    private final Promise<Ending> ended = Promise.promise();
    private final Promise<Void> aboutToKillChildren = Promise.promise();
    private Consumer<String> signals = this::signal;
    private @Nullable RunProcesses processes;
    private @Nullable GuardTerm term;
    private boolean stopped;
    /** Until when something of the run may be alive, as far as the guard is known to have heard. */
    private Duration heard = Duration.ZERO;

    /** @param lines takes each line for that process, without its end */
    public RelayedGuard(Consumer<String> lines, BootClock clock) {
        this.lines = lines;
        this.clock = clock;
    }

    /**
     * Sends the first term.
     *
     * @param owner the run's owner token, by which its processes are found; a restarted node does not know their mark
     * @param announcedSignals must call {@link #signal} once the command may receive the signal
     */
    public void attach(String owner, GuardTerm first, Consumer<String> announcedSignals) {
        processes = new RunProcesses(Path.of("/proc"), "INDEXER_LOCK_OWNER=" + owner, Optional.empty(), clock);
        signals = announcedSignals;
        extend(first);
    }

    @Override
    public Future<Set<TcpConnection>> connections() {
        return Future.fromCompletionStage(CompletableFuture.supplyAsync(requireNonNull(processes)::connections));
    }

    @Override
    public Future<Void> aboutToKillChildren() {
        return aboutToKillChildren.future();
    }

    @Override
    public void killChildren() {
        lines.accept("proceed");
    }

    /** Counts that process as gone once it has let a whole term pass without an echo: stopped, it would keep the locks for ever. */
    @Override
    public void extend(GuardTerm newTerm) {
        if (term == null) {
            heard = newTerm.killBy();
        } else if (clock.now().compareTo(heard) > 0) {
            gone();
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

    /** What that process has said, also before the first term: a line of ours again, or a word of the guard's. */
    public void hear(String line) {
        Matcher until = UNTIL.matcher(line);
        Matcher signal = SIGNAL.matcher(line);
        if (until.matches()) {
            heard = Duration.ofMillis(10 * Long.parseLong(until.group(1)));
        } else if (signal.matches()) {
            signals.accept(signal.group(1));
        } else if (line.equals("lingering")) {
            aboutToKillChildren.tryComplete();
        } else if (EMPTY.matcher(line).matches()) {
            ended.tryComplete(Ending.read(line.split(" ", -1)));
        }
    }

    /** That process is gone. Its guard ends the command, and the locks must run out by themselves. */
    public void gone() {
        ended.tryFail(new UnprovenEndException("the exec process is gone; its guard will stop the command"));
    }

    @Override
    public Future<Ending> ended() {
        return ended.future();
    }
}
