package io.github.indexercoordinator.monitor.notify;

import static io.github.indexercoordinator.testing.Eventually.answer;

import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.Silence;
import io.github.indexercoordinator.monitor.fleet.Silences;
import io.github.indexercoordinator.monitor.fleet.members.Succession;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.monitor.rules.Resolution;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.testing.ForgetfulRecordStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The notifiers of three nodes for one target, on a clock that the test advances. */
abstract class NotifierFixture {
    Instant now = Instant.parse("2027-01-04T03:00:00Z");
    final ForgetfulRecordStore store = new ForgetfulRecordStore(() -> now.toEpochMilli() * 1000);
    final SharedRecords records = new SharedRecords(List.of(store), 1);
    final List<Notification> received = new ArrayList<>();
    final List<TargetNotifier> nodes = new ArrayList<>(List.of(node("web1"), node("web2"), node("web3")));
    final List<String> senders = new ArrayList<>();
    final List<Instant> attempts = new ArrayList<>();
    final Set<String> brokenRelays = new HashSet<>();
    final Map<Instant, Runnable> timeouts = new HashMap<>();
    Predicate<Problem> wanted = problem -> true;
    Predicate<Problem> filtered = problem -> false;
    Duration remind = NotifySettings.DEFAULT.remind();
    Resolution resolution = Resolution.RECOVERED;
    Optional<Duration> refusal = Optional.empty();
    Optional<String> rejected = Optional.empty();
    Succession succession = Succession.NONE;

    void requireThreeFailures() throws Exception {
        wanted = new Routing(
                NotifySettings.Filter.ALL, Fleet.configuration("web1", "notify: { failures: 3 }\njobs: { feed: {} }"));
    }

    TargetNotifier node(String name) {
        return node(name, /* readByPeople= */ false);
    }

    TargetNotifier node(String name, boolean readByPeople) {
        int smallestBatch = readByPeople ? 1 : 5;
        return new TargetNotifier(
                new Channel(
                        "abc",
                        "hook",
                        readByPeople,
                        smallestBatch,
                        message -> receive(name, message),
                        Optional.empty()),
                records,
                Future::succeededFuture,
                name,
                () -> now);
    }

    List<String> faults() {
        return nodes.stream()
                .flatMap(node -> node.problems().stream())
                .map(problem -> problem.subject() + ": " + problem.summary())
                .distinct()
                .toList();
    }

    void storeSilence(String subject) {
        answer(new Silences(records).set(subject, new Silences.Order(Duration.ofMinutes(1), "ops", ""), now));
    }

    Problem silenced(String job) {
        return failing(job, 1).withSilence(new Silence(now.plusSeconds(3600), "ops", ""));
    }

    Future<Optional<String>> receive(String sender, Notification message) {
        attempts.add(now);
        if (brokenRelays.contains(sender)) {
            Promise<Optional<String>> result = Promise.promise();
            timeouts.put(now.plus(Channel.TIMEOUT), () -> result.fail("no response"));
            return result.future();
        }
        if (message.problems().stream().anyMatch(filtered)) {
            return Future.failedFuture("content rejected");
        }
        if (refusal.isPresent()) {
            return Future.failedFuture(new DeliveryException("refused", refusal.get()));
        }
        received.add(message);
        senders.add(sender);
        return Future.succeededFuture(rejected);
    }

    void pass(int seconds, Problem... problems) {
        pass(seconds, report(List.of(problems), Set.of(), /* quorumLost= */ false));
    }

    HealthReport afterEvent(Problem event, Problem... problems) {
        return new HealthReport(
                now,
                List.of(problems),
                Set.of(),
                Set.of(),
                false,
                false,
                List.of(event),
                ended -> resolution,
                ended -> Optional.empty(),
                succession);
    }

    HealthReport report(List<Problem> problems, Set<String> unknownKinds, boolean quorumLost) {
        return new HealthReport(
                now,
                problems,
                unknownKinds,
                Set.of(),
                quorumLost,
                /* heartbeatSkipped= */ false,
                List.of(),
                ended -> resolution,
                ended -> Optional.empty(),
                succession);
    }

    void pass(int seconds, HealthReport report) {
        for (int i = 0; i < seconds; i++) {
            Optional.ofNullable(timeouts.remove(now)).ifPresent(Runnable::run);
            nodes.forEach(node -> node.update(report, wanted, remind));
            now = now.plusSeconds(1);
        }
    }

    List<String> messages() {
        return received.stream()
                .map(message -> message.status().label() + " "
                        + message.problems().get(0).subject())
                .toList();
    }

    static Problem failing(String job, int times) {
        return Problem.critical(ProblemKind.FAILING, job, job + " failed.", "Read the log.")
                .withFailures(times);
    }
}
