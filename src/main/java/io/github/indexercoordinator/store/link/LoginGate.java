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
 * <p>From the first unfinished handshake until a login succeeds, only one client probes. It does so every few seconds
 * for a minute, which covers a restart, and then slows down. The intervals depend on the age of the outage, so that any
 * mix of failures causes about 80 handshakes on its first day. Thread-safe.
 */
final class LoginGate {
    private static final Duration FULL_PACE = Duration.ofMinutes(1);
    private static final Duration FULL_PACE_INTERVAL = Duration.ofSeconds(2);

    /** A fifth of the outage leaves time for the link's own pause, so that logins resume within a quarter of it. */
    private static final int INTERVALS_PER_OUTAGE = 5;

    private static final Duration FIRST_INTERVAL = FULL_PACE.dividedBy(INTERVALS_PER_OUTAGE);
    private static final Duration LONGEST_INTERVAL = Duration.ofHours(1);

    /** The probes for reloads and new addresses, which must fit into the rest of the budget. */
    private static final int EXTRA_PROBES_PER_DAY = 10;

    /** With the first login of the store's other session, a waiting command leaves four handshakes unfinished. */
    private static final int LIMITED_LOGINS = 3;

    /** The client counts its timeout in an {@code int} of milliseconds. */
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

    /** One link, which repeats its login until it succeeds or {@link #leave leaves}. */
    interface Client {
        /** Skips the pause before the next login, or replaces one that is being kept open. Must not block. */
        void retryNow();
    }

    /** How a login has failed. */
    enum Failure {
        /** The server does not count it: the connection, the host or the password was refused. */
        HARMLESS,
        /** The server accepted the connection, and did not respond in time. An open login notices its recovery. */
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

        /** The least time from the start of the latest login to the next one, if it stays unfinished. */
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

    /** Embedded nodes with different accounts or TLS settings cannot probe for each other. */
    static LoginGate of(MysqlAddress address) {
        return GATES.computeIfAbsent(
                List.of(address.hostAndPort(), address.user(), address.encrypted(), address.tls()),
                server -> new LoginGate(HOST_CLOCK, InstantSource.system()));
    }

    /**
     * Permits one login.
     *
     * @return how long to keep it open if the server is silent; empty for the usual limit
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

    /** The last login stays open for the rest of the wait. */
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
     * Spreads a few logins over a command's wait, until one succeeds. Cron starts many such commands, and the server adds
     * up their handshakes.
     */
    synchronized void limit(Duration wait) {
        limitedWait = wait;
    }

    /** Returns to the usual pace, after a pause in which a short command can finish. */
    synchronized void endLimit() {
        if (limitedWait != null && probing != null) {
            probing.notBefore = clock.now().plus(FIRST_INTERVAL);
        }
        limitedWait = null;
    }

    /** Makes a TLS error final. A command's retries would only use up the budget of its whole host. */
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

    /** Records a failed login. The result also names the time of the next one, if that is delayed. */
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
        // One aborted handshake at the end of a long silence, as during a restart, must not cause a long pause.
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

    /** A successful login resets the server's count, so all clients may log in again. */
    synchronized void succeeded(Client client) {
        waiting.remove(client);
        probing = null;
        limitedWait = null;
        waiting.forEach(Client::retryNow);
        waiting.clear();
    }

    /** The client makes no more attempts. */
    synchronized void leave(Client client) {
        waiting.remove(client);
        if (isProber(client)) {
            probing = null;
        }
    }

    synchronized boolean isProber(Client client) {
        return probing != null && probing.prober.equals(client);
    }

    /** Reports the server's current address. Only a new one is probed at once, because DNS may rotate among several. */
    synchronized void resolved(InetAddress address) {
        if (probing != null && probing.addresses.add(address) && probing.addresses.size() > 1) {
            probeNow();
        }
    }

    /** Allows one more probe at once, if the budget permits. The intervals keep their length. */
    synchronized void probeNow() {
        if (probing != null && probing.isSlow() && probing.hasExtraProbe() && limitedWait == null) {
            probing.extraProbes++;
            probing.notBefore = Duration.ZERO;
            probing.prober.retryNow();
        }
    }
}
