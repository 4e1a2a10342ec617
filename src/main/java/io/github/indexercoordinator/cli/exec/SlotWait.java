package io.github.indexercoordinator.cli.exec;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.CommandLoop;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.indexer.Exec.Result;
import io.github.indexercoordinator.indexer.ExecMessages;
import io.github.indexercoordinator.lock.Decision;
import io.github.indexercoordinator.lock.SlotCall;
import io.github.indexercoordinator.lock.SlotTry;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries an {@code exec --slot} until its command has run, the call is skipped, or the wait times out. A crontab line
 * that runs every minute can accumulate 60 waiting calls per server. Calls therefore disconnect from the stores between
 * tries, and older calls try less often. The launcher's socket client waits in the same way.
 */
public final class SlotWait {
    public static final Duration DEFAULT_TIMEOUT = Duration.ofHours(1);

    private static final Duration MIN_DELAY = Duration.ofMillis(500);
    private static final Duration MAX_DELAY = Duration.ofSeconds(10);
    private static final int SIGNAL_CHECK_MS = 250;
    private static final String GAVE_UP = "; gave up waiting, so the command was not started";

    private final CommandLoop loop;
    private final BootClock clock;
    private final ExecMessages messages;
    private final Set<String> callingRuns;
    private final Consumer<String> hints;
    private final Consumer<String> errors;
    private String lastReason = "";
    private boolean hasConnected;
    /**
     * The boot clock time since which the stores have responded to every try. Zero if no try has found them down, and
     * null if the last try has.
     */
    private @Nullable Duration answeredSince = Duration.ZERO;

    private @Nullable ExecSession lastSession;

    /**
     * How long a call waits, counted from the time at which it was made.
     *
     * @param storeGrace replaces {@code timeout} until a lock store first responds; empty if {@code timeout} also
     *     limits that wait
     * @param gaveUpCode the exit code if a lock is still held when the wait ends
     */
    public record Limits(Duration timeout, Optional<Duration> storeGrace, int gaveUpCode) {}

    /**
     * Creates the wait for one call.
     *
     * @param callingRuns see {@link CallingRuns}
     * @param hints receives the messages that {@code -q} suppresses
     */
    public SlotWait(
            CommandLoop loop,
            BootClock clock,
            ExecMessages messages,
            Set<String> callingRuns,
            Consumer<String> hints,
            Consumer<String> errors) {
        this.loop = loop;
        this.clock = clock;
        this.messages = messages;
        this.callingRuns = callingRuns;
        this.hints = hints;
        this.errors = errors;
    }

    /**
     * Blocks until the call has ended, and returns the exit code.
     *
     * @param sessions creates the session for one try
     * @param recovery supplies the reason why the local node grants no lock after a store's restart; empty if it does
     *     not refuse
     */
    public int run(
            Function<SlotCall, ExecSession> sessions, SlotCall call, Limits limits, Supplier<Optional<String>> recovery)
            throws Exception {
        Duration calledAt = call.calledAt().minus(BootClock.STEP);
        while (true) {
            Optional<String> recovering = recovery.get();
            if (recovering.isPresent() && limits.storeGrace().isEmpty()) {
                hasConnected = true;
                waitsFor(messages.about(recovering.get()));
            } else {
                SlotCall next = nextTry(call, limits, recovering.isPresent()).withTry(numbered(call.currentTry()));
                ExecSession session = loop.await(() -> Future.succeededFuture(sessions.apply(next)));
                lastSession = session;
                OptionalInt exitCode = exitCode(session, loop.await(session::run));
                if (exitCode.isPresent()) {
                    return exitCode.getAsInt();
                }
            }
            Duration now = clock.now();
            Duration deadline = calledAt.plus(longestWait(limits));
            if (now.compareTo(deadline) >= 0) {
                if (!hasConnected) {
                    throw new CommandFailure(
                            ExitCode.UNAVAILABLE, requireNonNull(lastSession).outage() + GAVE_UP);
                }
                errors.accept(lastReason + GAVE_UP);
                return limits.gaveUpCode();
            }
            sleepUntil(Collections.min(List.of(deadline, now.plus(delay(now.minus(calledAt))))));
            if (signalled() != 0) {
                errors.accept(lastReason + "; stopped by a signal, so the command was not started");
                return signalled();
            }
        }
    }

    /** Numbers a try by the clock, which is ahead of the count of any launcher that has passed on this call. */
    private SlotTry numbered(SlotTry first) {
        return new SlotTry(first.call(), clock.now().toMillis(), first.mayReplaceGrant());
    }

    private Duration longestWait(Limits limits) {
        if (hasConnected || answeredSince != null) {
            return limits.timeout();
        }
        return limits.storeGrace().orElse(limits.timeout());
    }

    /**
     * Returns the call for the next try.
     *
     * @param nodeRefuses whether the local node refuses new locks because Redis has restarted. Redis may be down again
     *     by now.
     */
    private SlotCall nextTry(SlotCall call, Limits limits, boolean nodeRefuses) {
        if (nodeRefuses) {
            return call.late(Duration.ZERO); // This try is never granted, and only shows whether the stores respond.
        }
        if (limits.storeGrace().isEmpty() || lastSession == null) {
            return call;
        }
        return call.late(answeredSince == null ? Duration.ZERO : clock.now().minus(answeredSince));
    }

    /** Evaluates the result of a try. Returns the exit code, or empty if the call keeps waiting. */
    private OptionalInt exitCode(ExecSession session, Result result) throws CommandFailure {
        if (result instanceof Result.Unanswered unanswered
                && unanswered.reason().isEmpty()) {
            answeredSince = null;
        } else if (answeredSince == null) {
            answeredSince = clock.now();
        }
        // This result does not set hasConnected, so the grace period applies again if the stores fail.
        if (result instanceof Result.AwaitsOtherServers) {
            waitsFor(messages.awaitsOtherServers());
            return OptionalInt.empty();
        }
        if (result instanceof Result.SlotRefused refused) {
            if (refused.isBlockedBy(callingRuns)) {
                throw new CommandFailure(ExitCode.USAGE, messages.nestedSlot());
            }
            String reason = messages.slotRefused(refused);
            if (refused.kind() == Decision.Kind.WAITS) {
                hasConnected = true;
                waitsFor(reason);
                return OptionalInt.empty();
            }
            if (refused.kind() == Decision.Kind.GIVEN_UP) {
                throw new CommandFailure(ExitCode.UNAVAILABLE, reason);
            }
            boolean cancelled = refused.kind() == Decision.Kind.SETTLED;
            (cancelled ? errors : hints).accept(reason);
            return OptionalInt.of((cancelled ? ExitCode.LOCK_LOST : ExitCode.DONE).value());
        }
        // Keep waiting if a store is recovering from a restart, because the recovery ends by itself. Also wait through
        // an outage if the call has connected before, or may wait for its first connection.
        if (result instanceof Result.Unanswered unanswered) {
            hasConnected |= unanswered.reason().isPresent();
            if (hasConnected || session.mayAwaitFirstConnection()) {
                waitsFor(messages.about(unanswered.reason().orElse("no lock store responds")));
                return OptionalInt.empty();
            }
        }
        return OptionalInt.of(session.exitCode(result));
    }

    private void waitsFor(String reason) {
        if (!reason.equals(lastReason)) {
            hints.accept(reason + "; waiting");
        }
        lastReason = reason;
    }

    /** Returns the delay before the next try. Jitter keeps the calls of all servers from trying at the same moment. */
    private static Duration delay(Duration waited) {
        Duration delay = Collections.min(List.of(MAX_DELAY, MIN_DELAY.plus(waited.dividedBy(10))));
        return delay.minusMillis(ThreadLocalRandom.current().nextLong(delay.toMillis() / 4));
    }

    private void sleepUntil(Duration end) throws InterruptedException {
        while (signalled() == 0 && clock.now().compareTo(end) < 0) {
            Thread.sleep(SIGNAL_CHECK_MS);
        }
    }

    /**
     * The exit code for a received signal, or 0. The last session's signal handlers stay installed until the next try.
     */
    private int signalled() {
        return lastSession == null ? 0 : lastSession.signalled();
    }
}
