package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.SystemBootClock;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Limits this process's unfinished handshakes with one MySQL server. After {@code max_connect_errors} of them in a row,
 * the server blocks the whole host, including the application on it.
 *
 * <p>From the first unfinished handshake until a login succeeds, only one client, the prober, attempts to log in. It
 * tries every few seconds for a minute, which covers a restart, and then slows down. The intervals depend on the age of
 * the outage, so that any mix of failures causes about 80 handshakes on the first day. Thread-safe.
 */
final class LoginGate {
    private static final Duration FULL_PACE = Duration.ofMinutes(1);
    private static final Duration FULL_PACE_INTERVAL = Duration.ofSeconds(2);

    /**
     * The interval between probes is at most a fifth of the outage's age. That leaves time for the connection's own
     * backoff, so that logins resume within a quarter of the outage's duration.
     */
    private static final int INTERVALS_PER_OUTAGE = 5;

    private static final Duration FIRST_INTERVAL = FULL_PACE.dividedBy(INTERVALS_PER_OUTAGE);
    private static final Duration LONGEST_INTERVAL = Duration.ofHours(1);

    /**
     * The daily allowance of probes that reloads and new addresses may add. These probes count toward
     * {@code max_connect_errors} too.
     */
    private static final int EXTRA_PROBES_PER_DAY = 10;

    /**
     * How many logins the prober may leave unfinished under {@link #limit}. With the first login of the lock store's
     * other session, a waiting CLI command leaves at most four.
     */
    private static final int LIMITED_LOGINS = 3;

    /** The longest login timeout. The Vert.x client stores its timeout as an {@code int} of milliseconds. */
    private static final Duration LONGEST_LOGIN = Duration.ofDays(20);

    /** Static, because the server counts per host, and a node's sessions belong to several Vert.x instances. */
    private static final Map<List<?>, LoginGate> GATES = new ConcurrentHashMap<>();

    private static final BootClock HOST_CLOCK = SystemBootClock.ofThisHost();

    private final BootClock clock;
    private final InstantSource wallClock;
    private final Set<Client> waiting = new HashSet<>();
    private @Nullable Probing probing;
    private @Nullable Duration limitedWait;
    private boolean retriesTlsErrors = true;

    /** One connection, which repeats its login until it succeeds or calls {@link #leave}. */
    interface Client {
        /**
         * Starts the next login now. Cancels a login that is being kept open for an unresponsive server. Must not
         * block.
         */
        void retryNow();
    }

    /** How a login has failed. */
    enum Failure {
        /**
         * The connection, the host or the password was refused. This does not count toward {@code max_connect_errors}.
         */
        HARMLESS,
        /**
         * The server accepted the connection, but did not respond in time. A login that is kept open detects the
         * server's recovery.
         */
        SILENT,
        /** The handshake broke off after the server's greeting, as with a TLS error. */
        ABORTED
    }

    private static final class Probing {
        private final Client prober;
        private final Duration startedAt;
        private final Set<Failure> seenFailures = EnumSet.noneOf(Failure.class);
        private final Set<InetAddress> addresses = new HashSet<>();
        private LinkFailure lastFailure;
        private int unfinishedLogins;
        private int extraProbes;
        private Duration admittedAt;
        private Duration notBefore = Duration.ZERO;

        Probing(Client prober, Duration startedAt, LinkFailure lastFailure) {
            this.prober = prober;
            this.startedAt = startedAt;
            this.admittedAt = startedAt;
            this.lastFailure = lastFailure;
        }

        /** The age of the outage at the start of the latest login. */
        Duration age() {
            return admittedAt.minus(startedAt);
        }

        boolean isSlow() {
            return age().compareTo(FULL_PACE) >= 0;
        }

        /**
         * The minimum time from the start of the latest login to the next login, if the latest handshake is unfinished.
         */
        Duration interval() {
            Duration longest = isSlow() ? LONGEST_INTERVAL : FULL_PACE_INTERVAL;
            return Collections.min(List.of(age().dividedBy(INTERVALS_PER_OUTAGE), longest));
        }

        boolean hasExtraProbe() {
            return extraProbes < EXTRA_PROBES_PER_DAY * (age().toDays() + 1);
        }
    }

    LoginGate(BootClock clock, InstantSource wallClock) {
        this.clock = clock;
        this.wallClock = wallClock;
    }

    /**
     * Returns the shared gate for an address. Each combination of server, account and TLS settings has its own gate,
     * because a probe with one combination does not show whether a different combination works.
     */
    static LoginGate of(MysqlAddress address) {
        return GATES.computeIfAbsent(
                List.of(address.hostAndPort(), address.user(), address.encrypted(), address.tls()),
                server -> new LoginGate(HOST_CLOCK, InstantSource.system()));
    }

    /**
     * Permits one login.
     *
     * @return how long to keep the login open if the server does not respond; empty for the usual timeout
     * @throws LinkFailure the last probe's failure, if this client must not log in now
     */
    synchronized Optional<Duration> admit(Client client) throws LinkFailure {
        if (probing == null) {
            return Optional.empty();
        }
        Duration now = clock.now();
        if (!isProber(client) || isFinal(probing.lastFailure) || now.compareTo(probing.notBefore) < 0) {
            waiting.add(client);
            throw probing.lastFailure;
        }
        probing.admittedAt = now;
        if (limitedWait != null) {
            return Optional.of(admitLimited(probing, limitedWait));
        }
        return probing.isSlow() ? Optional.of(probing.interval()) : Optional.empty();
    }

    /**
     * Permits a login under {@link #limit}, and returns its timeout. The last permitted login stays open for the rest
     * of the wait.
     */
    private static Duration admitLimited(Probing state, Duration wait) throws LinkFailure {
        if (state.unfinishedLogins >= LIMITED_LOGINS) {
            throw state.lastFailure;
        }
        if (state.unfinishedLogins == LIMITED_LOGINS - 1) {
            return Collections.min(List.of(wait, LONGEST_LOGIN));
        }
        return delayOfLastLogin(wait);
    }

    private static Duration delayOfLastLogin(Duration wait) {
        return Collections.min(List.of(wait.dividedBy(2), FULL_PACE));
    }

    /**
     * Allows only a few unfinished logins, spread over the time that a CLI command waits. The limit ends when a login
     * succeeds. Cron starts many such commands, and the server adds up their handshakes.
     */
    synchronized void limit(Duration wait) {
        limitedWait = wait;
    }

    /**
     * Ends the {@link #limit}. Probing resumes at the usual rate after a pause, in which a short command can finish.
     */
    synchronized void endLimit() {
        if (limitedWait != null && probing != null) {
            probing.notBefore = clock.now().plus(FIRST_INTERVAL);
        }
        limitedWait = null;
    }

    /**
     * Stops further logins after a TLS error. A CLI command's retries would only bring its whole host closer to
     * {@code max_connect_errors}.
     */
    synchronized void stopAfterTlsError() {
        retriesTlsErrors = false;
    }

    /** Reverts {@link #stopAfterTlsError}. */
    synchronized void retryTlsErrors() {
        retriesTlsErrors = true;
    }

    private boolean isFinal(LinkFailure failure) {
        return !retriesTlsErrors && failure.code().equals(LinkFailure.TLS);
    }

    /**
     * Records a failed login, and returns the failure to report. If the next login is delayed, the message includes its
     * time.
     */
    synchronized LinkFailure failed(Client client, Failure kind, LinkFailure cause) {
        if (probing == null && kind != Failure.HARMLESS) {
            probing = new Probing(client, clock.now(), cause);
        }
        if (probing == null) {
            return cause;
        }
        waiting.add(client);
        if (!isProber(client)) {
            return cause;
        }
        probing.lastFailure = cause;
        if (kind == Failure.HARMLESS || isFinal(cause)) {
            return cause;
        }
        if (limitedWait != null) {
            countUnfinished(probing, limitedWait);
        } else {
            probing.lastFailure = slowDown(probing, kind, cause);
        }
        return probing.lastFailure;
    }

    private static void countUnfinished(Probing state, Duration wait) {
        state.unfinishedLogins++;
        if (state.unfinishedLogins >= LIMITED_LOGINS) {
            state.lastFailure = new LinkFailure(
                    LinkFailure.Kind.FAULT,
                    "",
                    state.lastFailure.getMessage() + "; to stay below max_connect_errors, there is no further attempt");
        } else if (state.unfinishedLogins == LIMITED_LOGINS - 1) {
            state.notBefore = state.admittedAt.plus(delayOfLastLogin(wait));
        }
    }

    private LinkFailure slowDown(Probing state, Failure kind, LinkFailure cause) {
        Duration interval = state.interval();
        // A new kind of failure gets a short interval. One aborted handshake after a long period without responses, as
        // during a restart, must not cause a long pause.
        if (state.seenFailures.add(kind)) {
            interval = Collections.min(List.of(interval, FIRST_INTERVAL));
        }
        state.notBefore = state.admittedAt.plus(interval);
        Duration pause = state.notBefore.minus(clock.now());
        if (!state.isSlow() || pause.toSeconds() <= 0) {
            return cause;
        }
        Instant next = wallClock.instant().plus(pause).truncatedTo(ChronoUnit.SECONDS);
        String message = cause.getMessage() + "; to stay below max_connect_errors, the next attempt is at " + next;
        if (state.hasExtraProbe()) {
            message += " or on a reload";
        }
        return cause.reworded(cause.kind(), message);
    }

    /** Records a successful login. It has reset the server's error count, so all clients may log in again. */
    synchronized void succeeded(Client client) {
        waiting.remove(client);
        probing = null;
        limitedWait = null;
        waiting.forEach(Client::retryNow);
        waiting.clear();
    }

    /** Removes a client that will make no more attempts. */
    synchronized void leave(Client client) {
        waiting.remove(client);
        if (isProber(client)) {
            probing = null;
        }
    }

    synchronized boolean isProber(Client client) {
        return probing != null && probing.prober.equals(client);
    }

    /**
     * Reports the server's current address. Only an address that is new in this outage causes an immediate probe,
     * because DNS may rotate among several.
     */
    synchronized void resolved(InetAddress address) {
        if (probing != null && probing.addresses.add(address) && probing.addresses.size() > 1) {
            probeNow();
        }
    }

    /**
     * Allows one immediate probe, if the daily allowance of extra probes permits. The regular intervals do not change.
     */
    synchronized void probeNow() {
        if (probing != null && probing.isSlow() && probing.hasExtraProbe() && limitedWait == null) {
            probing.extraProbes++;
            probing.notBefore = Duration.ZERO;
            probing.prober.retryNow();
        }
    }
}
