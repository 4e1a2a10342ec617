package io.github.indexercoordinator.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.members.MemberRegistry.LastRecord;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.InterruptedJobs;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CrashReportTest {
    private static final Instant NOW = Instant.parse("2026-01-05T10:00:00Z");

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @ParameterizedTest
    @CsvSource({
        "clean stop, 10, true,  nothing",
        "clean stop, 10, false, nothing",
        "clean stop, 90, true,  unconfirmed",
        "heartbeat,  10, true,  crash",
        "heartbeat,  10, false, unconfirmed",
        "none,        0, true,  unconfirmed",
        "none,        0, false, nothing"
    })
    void storedNodeRecordDecidesWhetherALeftoverMarkerIsACrash(
            String stored, int ageSeconds, boolean writable, String verdict) {
        FleetHistory unreadable = FleetHistory.of(FleetHistory.Local.NONE);
        CrashReport report = new CrashReport(
                "web1", InstantSource.fixed(NOW), new InterruptedJobs("web1", NOW, List::of, unreadable, unreadable));
        Optional<Member> heartbeat = Optional.of(new Member("web1", "", "", "", "", NOW, Optional.empty()))
                .filter(member -> stored.equals("heartbeat"));
        report.observePredecessor(Optional.of(new LastRecord(heartbeat, Duration.ofSeconds(ageSeconds)))
                .filter(last -> !stored.equals("none")));

        report.examine(new CrashMarker.Leftover(NOW.minusSeconds(60), writable), vertx.getOrCreateContext())
                .await();

        String reported = report.problems().stream()
                .map(problem -> problem.summary().contains("unconfirmed") ? "unconfirmed" : "crash")
                .findFirst()
                .orElse("nothing");
        assertThat(reported).isEqualTo(verdict);
    }
}
