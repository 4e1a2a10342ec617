package io.github.indexercoordinator.store.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.store.link.LoginGate.Failure;
import io.github.indexercoordinator.testing.VirtualTime;
import io.github.indexercoordinator.time.Timers;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the login rate during a long outage, for a node with the maximum of five MySQL sessions. */
final class LoginGateTest {
    private static final Duration MOMENT = Duration.ofSeconds(2);

    private final VirtualTime time = new VirtualTime();
    private final LoginGate gate = new LoginGate(time, () -> Instant.EPOCH.plus(time.now()));
    private final Random random = new Random(1);
    private final List<Session> sessions =
            Stream.generate(Session::new).limit(5).toList();
    private Failure fault = Failure.ABORTED;
    private boolean healthy;
    private int logins;
    private final List<Duration> loginTimes = new ArrayList<>();

    private final class Session implements LoginGate.Client {
        private final Backoff backoff = Link.backoff(random);
        private Timers.Timer next = time.after(Duration.ZERO, this::logIn);
        private String error = "";
        private boolean up;

        private void logIn() {
            try {
                Duration limit = gate.admit(this).orElse(MOMENT);
                logins++;
                loginTimes.add(time.now());
                next = time.after(fault == Failure.SILENT && !healthy ? limit : Duration.ZERO, this::loginEnded);
            } catch (LinkFailure denied) {
                failed(denied);
            }
        }

        private void loginEnded() {
            up = healthy;
            if (up) {
                gate.succeeded(this);
            } else {
                failed(gate.failed(this, fault, LinkFailure.notSent("down")));
            }
        }

        private void failed(LinkFailure cause) {
            error = String.valueOf(cause.getMessage());
            next = time.after(backoff.next(), this::logIn);
        }

        @Override
        public void retryNow() {
            next.cancel();
            next = time.after(Duration.ZERO, this::logIn);
        }
    }

    private int loginsDuring(Duration period) {
        int before = logins;
        time.advance(period);
        return logins - before;
    }

    @ParameterizedTest
    @EnumSource(names = {"SILENT", "ABORTED"})
    @Tag("gate")
    void dayLongOutageCausesFewerThanAHundredUnfinishedHandshakes(Failure kind) {
        fault = kind;

        assertThat(loginsDuring(Duration.ofDays(1))).isLessThan(100);
        assertThat(loginsDuring(Duration.ofDays(1))).isBetween(23, 24);
    }

    @ParameterizedTest
    @EnumSource(names = {"SILENT", "ABORTED"})
    void waitingCommandMakesOneLoginPerSessionAndTwoMore(Failure kind) {
        fault = kind;
        gate.limit(Duration.ofHours(1));

        assertThat(loginsDuring(Duration.ofSeconds(50))).isEqualTo(sessions.size() + 1);
        assertThat(loginsDuring(Duration.ofHours(2))).isEqualTo(1);

        healthy = true;
        gate.endLimit();
        time.advance(Duration.ofMinutes(1));
        assertThat(sessions).allMatch(session -> session.up);
    }

    @Test
    void mixedFailuresAndReloadsShareTheLoginBudget() {
        for (int minute = 0; minute < Duration.ofDays(1).toMinutes(); minute++) {
            fault = random.nextBoolean() ? Failure.SILENT : Failure.ABORTED;
            time.advance(Duration.ofMinutes(1));
            if (minute % 10 == 0) {
                gate.probeNow();
            }
        }

        assertThat(logins).isLessThan(100);
    }

    @ParameterizedTest
    @EnumSource(names = {"SILENT", "ABORTED"})
    @Tag("gate")
    void loginsAreAtMostFifteenSecondsOrAQuarterOfTheOutageApart(Failure kind) {
        fault = kind;
        Duration start = time.now();
        time.advance(Duration.ofDays(1));

        for (int i = 1; i < loginTimes.size(); i++) {
            Duration outage = loginTimes.get(i - 1).minus(start);
            assertThat(loginTimes.get(i).minus(loginTimes.get(i - 1)))
                    .as("the delay after an outage of %s", outage)
                    .isLessThanOrEqualTo(Collections.max(List.of(Duration.ofSeconds(15), outage.dividedBy(4))));
        }
    }

    @Test
    void oneAbortedHandshakeAfterHoursOfTimeoutsCausesNoLongPause() {
        fault = Failure.SILENT;
        time.advance(Duration.ofHours(3));
        fault = Failure.ABORTED;
        gate.probeNow();
        time.advance(MOMENT);
        healthy = true;
        time.advance(Duration.ofSeconds(15));

        assertThat(sessions).allMatch(session -> session.up);
    }

    @Test
    void sessionsReconnectWithinSecondsAfterAnOutageOfUnderAMinute() {
        time.advance(Duration.ofSeconds(55));
        healthy = true;
        time.advance(MOMENT.multipliedBy(2));

        assertThat(sessions).allMatch(session -> session.up);
    }

    @Test
    void loginsToARefusedPortAreNeverSlowedDown() {
        time.advance(MOMENT);
        fault = Failure.HARMLESS;
        time.advance(Duration.ofHours(3));
        healthy = true;
        time.advance(MOMENT);

        assertThat(sessions).allMatch(session -> session.up);
    }

    @Test
    void reloadAllowsOneProbeAndEverySessionReportsTheNextAttempt() {
        time.advance(Duration.ofHours(6));
        gate.probeNow();

        assertThat(loginsDuring(Duration.ofMinutes(59))).isOne();
        assertThat(sessions).allMatch(session -> session.error.contains("next attempt is at 1970-01-01T08:00:00Z"));
    }

    @Test
    void onlyANewAddressIsProbedAtOnce() throws Exception {
        InetAddress first = InetAddress.getByAddress(new byte[] {10, 0, 0, 1});
        time.advance(Duration.ofHours(3));
        gate.resolved(first);
        assertThat(loginsDuring(MOMENT)).isZero();

        gate.resolved(InetAddress.getByAddress(new byte[] {10, 0, 0, 2}));
        assertThat(loginsDuring(MOMENT)).isOne();

        gate.resolved(first);
        assertThat(loginsDuring(MOMENT)).isZero();
    }

    @Test
    void successfulLoginRestoresTheFullLoginRate() {
        time.advance(Duration.ofHours(3));
        gate.succeeded(() -> {});

        assertThat(loginsDuring(Duration.ofMinutes(1))).isGreaterThan(20);
    }

    @Test
    void anotherSessionProbesAfterTheProbingSessionCloses() {
        time.advance(MOMENT);
        Session prober = sessions.stream().filter(gate::isProber).findAny().orElseThrow();
        prober.next.cancel();
        gate.leave(prober);

        assertThat(loginsDuring(MOMENT)).isPositive();
    }
}
