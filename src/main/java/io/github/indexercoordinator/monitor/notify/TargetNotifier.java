package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.Silences;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/** Keeps one target informed. Each target has its own instance, so a slow target delays no other. Not thread-safe. */
final class TargetNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(TargetNotifier.class);
    private static final Duration ELECTION_INTERVAL = Duration.ofSeconds(4);

    /** One failure may be a brief outage of the target, which a different node could not help with. */
    private static final int FAILURES_BEFORE_HANDOFF = 2;

    /** How long an offer of the sender's role stands at least. Every other node holds an election meanwhile. */
    private static final Duration OFFER_TIME = Duration.ofSeconds(10);

    /** A node that has failed leaves an offered role to the others for this long. */
    private static final Duration REST_AFTER_FAILURE = Duration.ofMinutes(2);

    private final Channel channel;
    private final SenderElection election;
    private final IncidentStore store;
    private final Silences silences;
    private final Function<Notification, Future<Notification>> details;
    private final String node;
    private final InstantSource clock;

    /** Without a quorum of stores no sender can be elected, so every node reports that outage itself. */
    private final Incidents outage = new Incidents();

    private Instant electedAt = Instant.EPOCH;
    private boolean sender;
    private boolean loaded;
    private boolean offering;
    private List<String> nextSenders = List.of();

    /** The problems of removed jobs that this draining node has last added to the incidents. */
    private Set<RunProblem> ownProblems = Set.of();

    /** The stores that were down in the last report although others were up. */
    private List<String> missingStores = List.of();

    private int failures;
    private Instant failedAt = Instant.EPOCH;
    private Instant notBefore = Instant.EPOCH;
    private Future<Void> cycle = Future.succeededFuture();

    private volatile DeliveryFaults faults = DeliveryFaults.NONE;
    /** Not passed on to the next sender, because the mails stay on this node. */
    private volatile DeliveryFaults waitingMail = DeliveryFaults.NONE;

    private record RunProblem(Problem.Key key, String runId) {}

    /** @param details adds the details of failed runs to a message; never fails */
    TargetNotifier(
            Channel channel,
            SharedRecords records,
            Function<Notification, Future<Notification>> details,
            String node,
            InstantSource clock) {
        this.channel = channel;
        this.election = new SenderElection(records, channel.id(), node);
        this.store = new IncidentStore(records, channel.id());
        this.silences = new Silences(records);
        this.details = details;
        this.node = node;
        this.clock = clock;
    }

    /**
     * Takes the latest report into account, and sends what is due unless a delivery is still in progress.
     *
     * @param wanted selects the problems for this target
     * @param remind the interval between reminders; zero for none
     */
    void update(HealthReport report, Predicate<Problem> wanted, Duration remind) {
        Instant now = clock.instant();
        reloadIfStoreReturned(report);
        outage.observe(report, wanted.and(problem -> report.quorumLost() && concernsOutage(problem)), now);
        if (sender && !report.quorumLost()) {
            observe(report, wanted, now);
        }
        channel.mail().ifPresent(this::retryIfDue);
        if (cycle.isComplete()) {
            cycle = sendNext(outage, remind)
                    .compose(sent -> sendForRemovedJobs(report, wanted))
                    .compose(sent -> sendForFleet(report, remind))
                    .onFailure(cause -> LOG.debug("the notification state is unavailable", cause));
        }
    }

    /** After Magento's database has moved, the old store may never return, and only a restart ends the outage. */
    private static boolean concernsOutage(Problem problem) {
        return problem.is(ProblemKind.STORE_DOWN) || problem.is(ProblemKind.RESTART_REQUIRED);
    }

    private void observe(HealthReport report, Predicate<Problem> wanted, Instant now) {
        store.incidents().observe(report, wanted, now);
        if (channel.readByPeople()) {
            store.incidents().withholdReplaced(now);
        }
    }

    /** Also after this node has passed on the sender's role, because no other node has these mails. */
    private void retryIfDue(MailDelivery mail) {
        if (mail.isRetryDue()) {
            mail.retry().onSuccess(rejected -> noteWaitingMail(mail, rejected));
        }
    }

    private void noteWaitingMail(MailDelivery mail, Optional<String> rejectedAtRetry) {
        waitingMail = waitingMail.waiting(node, mail.deferred(), rejectedAtRetry, clock.instant());
    }

    /** The other side of a split has had its own sender, whose incidents this one must continue. */
    private void reloadIfStoreReturned(HealthReport report) {
        List<String> down = report.problems().stream()
                .filter(problem -> problem.is(ProblemKind.STORE_DOWN))
                .map(Problem::subject)
                .toList();
        if (!down.containsAll(missingStores)) {
            loaded = false;
            electedAt = Instant.EPOCH;
        }
        missingStores = report.quorumLost() ? List.of() : down;
    }

    /** A successor cannot judge a job that it lacks, so the draining node sends the result of its own run. */
    private Future<Void> sendForRemovedJobs(HealthReport report, Predicate<Problem> wanted) {
        Predicate<String> jobs = report.succession()::isLastRunOfRemoved;
        Set<RunProblem> current = Stream.concat(report.problems().stream(), report.occurrences().stream())
                .filter(problem -> jobs.test(problem.subject()) && !problem.quiet() && wanted.test(problem))
                .map(problem -> new RunProblem(problem.key(), problem.notes().runId()))
                .collect(Collectors.toSet());
        if (current.equals(ownProblems) || report.quorumLost()) {
            return Future.succeededFuture();
        }
        return election.preempt(faults).compose(taken -> store.load()).compose(read -> {
            sender = true;
            loaded = true;
            setOffering(false);
            ownProblems = current;
            return sendAtOnce(report, wanted, jobs);
        });
    }

    /** The incidents are stored first, so that the next sender repeats a delivery that does not finish here. */
    private Future<Void> sendAtOnce(HealthReport report, Predicate<Problem> wanted, Predicate<String> jobs) {
        Instant now = clock.instant();
        Instant settled = now.plus(Incident.SETTLING_TIME);
        Predicate<Problem> selected = problem -> jobs.test(problem.subject());
        observe(report, wanted, now);
        Future<Void> sent = store.save(now).otherwiseEmpty();
        for (Notification.Status status : Notification.Status.values()) {
            List<Notification.Item> due = store.incidents().due(status, settled, Duration.ZERO).stream()
                    .filter(item -> selected.test(item.problem()))
                    .toList();
            if (!due.isEmpty() && !now.isBefore(notBefore)) {
                sent = sent.compose(previous -> deliver(new Notification(status, due), store.incidents()));
            }
        }
        return sent.compose(delivered -> store.save(clock.instant()));
    }

    private Future<Void> sendForFleet(HealthReport report, Duration remind) {
        if (report.quorumLost()) {
            return Future.succeededFuture();
        }
        if (!nextSenders.equals(report.succession().nextSenders())) {
            nextSenders = report.succession().nextSenders();
            electedAt = Instant.EPOCH;
        }
        if (next(store.incidents(), remind).isPresent()) {
            // Only one node may make the attempt, so an offer is withdrawn and the election is held again. After a
            // network split, each side still has its own sender.
            setOffering(false);
            nextSenders = List.of();
        }
        boolean hasObserved = sender;
        return elect().compose(elected -> {
            if (!sender || !hasObserved) {
                return Future.succeededFuture();
            }
            // A failed write must not suppress the message: a duplicate is better than silence.
            return store.save(clock.instant())
                    .transform(saved -> isOffered() ? Future.<Void>succeededFuture() : sendUnlessSilenced(remind))
                    .compose(sent -> store.save(clock.instant()));
        });
    }

    /** The report's silences can be a heartbeat old. If they cannot be read again, the message is sent. */
    private Future<Void> sendUnlessSilenced(Duration remind) {
        Incidents incidents = store.incidents();
        if (next(incidents, remind).isEmpty()) {
            return Future.succeededFuture();
        }
        return silences.read().otherwise(Map.of()).compose(current -> {
            incidents.silence(current);
            return sendNext(incidents, remind);
        });
    }

    private boolean isOffered() {
        return offering || !nextSenders.isEmpty();
    }

    private void setOffering(boolean offer) {
        offering = offer;
        electedAt = Instant.EPOCH;
    }

    private Future<Void> elect() {
        Instant now = clock.instant();
        if (Duration.between(electedAt, now).abs().compareTo(ELECTION_INTERVAL) < 0) {
            return Future.succeededFuture();
        }
        boolean rested = now.isAfter(failedAt.plus(REST_AFTER_FAILURE));
        return election.elect(new SenderElection.Candidate(faults, offering, rested, nextSenders), now)
                .compose(result -> {
                    result.stored().ifPresent(stored -> faults = stored);
                    loaded &= result.role() == SenderElection.Role.SENDER;
                    if (result.role() == SenderElection.Role.FOLLOWER) {
                        electedAt = now;
                        sender = false;
                        offering = false;
                        failures = 0;
                        store.incidents().clear();
                        return Future.succeededFuture();
                    }
                    return (loaded ? Future.<Void>succeededFuture() : store.load()).onSuccess(ready -> {
                        electedAt = now;
                        sender = true;
                        loaded = true;
                    });
                });
    }

    /** One batch, so that a cycle takes at most one timeout and the election is renewed in time. */
    private Optional<Notification> next(Incidents incidents, Duration remind) {
        Instant now = clock.instant();
        return Stream.of(Notification.Status.values())
                .filter(status -> !now.isBefore(notBefore))
                .map(status -> new Notification(status, incidents.due(status, now, remind)))
                .filter(message -> !message.items().isEmpty())
                .findFirst();
    }

    private Future<Void> sendNext(Incidents incidents, Duration remind) {
        Optional<Notification> due = next(incidents, remind);
        if (due.isEmpty()) {
            return Future.succeededFuture();
        }
        return deliver(due.get(), incidents);
    }

    private Future<Void> deliver(Notification all, Incidents incidents) {
        Stream<Notification> messages = all.items().size() >= channel.smallestBatch()
                ? Stream.of(all)
                : all.items().stream().map(item -> new Notification(all.status(), List.of(item)));
        List<Future<Optional<String>>> results =
                messages.map(message -> send(message, incidents)).toList();
        return Future.join(results).transform(done -> {
            if (done.succeeded()) {
                onDelivered(results.get(0).result());
            } else {
                onFailed(results.stream()
                        .filter(Future::failed)
                        .map(Future::cause)
                        .max(Comparator.comparing(DeliveryException::retryAfterOf))
                        .orElseThrow());
            }
            return Future.succeededFuture();
        });
    }

    private Future<Optional<String>> send(Notification message, Incidents incidents) {
        return details.apply(message).compose(channel::send).andThen(result -> {
            Optional<String> error = result.succeeded()
                    ? result.result()
                    : Optional.of(String.valueOf(result.cause().getMessage()));
            LoggingEventBuilder line = (error.isEmpty() ? LogLine.at(LOG, Level.INFO) : LogLine.at(LOG, Level.WARN))
                    .addKeyValue("target", channel.name())
                    .addKeyValue("title", message.title());
            error.map(text -> line.addKeyValue("error", text))
                    .orElse(line)
                    .log(result.succeeded() ? "notification sent" : "notification not delivered");
            if (result.succeeded()) {
                incidents.delivered(message, clock.instant());
            } else {
                incidents.undelivered(message, clock.instant());
            }
        });
    }

    private void onDelivered(Optional<String> rejected) {
        failures = 0;
        faults = faults.delivered(node, rejected, clock.instant());
        channel.mail().ifPresent(mail -> noteWaitingMail(mail, Optional.empty()));
    }

    /** A target that asks for a delay would refuse the other nodes too, so the role is not offered then. */
    private void onFailed(Throwable cause) {
        failedAt = clock.instant();
        faults = faults.failed(node, String.valueOf(cause.getMessage()), failedAt);
        Duration wait = DeliveryException.retryAfterOf(cause);
        if (wait.isZero() && ++failures >= FAILURES_BEFORE_HANDOFF) {
            setOffering(true);
            wait = OFFER_TIME;
        }
        notBefore = failedAt.plus(wait);
    }

    /** What is wrong with the deliveries of any node to this target. Thread-safe. */
    List<Problem> problems() {
        return Stream.of(faults, waitingMail)
                .flatMap(some -> some.problems(channel.name(), clock.instant()).stream())
                .toList();
    }

    /** Sends the results of a replaced node's last runs, because its successor may lack their jobs or this target. */
    Future<Void> sendLastResults(HealthReport report, Predicate<Problem> wanted) {
        return cycle.transform(finished -> sendForRemovedJobs(report, wanted))
                .compose(sent -> {
                    nextSenders = List.of();
                    setOffering(false);
                    return elect();
                })
                .compose(elected -> {
                    if (!sender) {
                        return Future.succeededFuture();
                    }
                    return sendAtOnce(report, wanted, report.succession().ranHere()::contains);
                });
    }

    /** Hands the target over to a different node, even during a delivery. */
    Future<Boolean> resign() {
        return election.resign(faults);
    }

    /** Finishes the delivery in progress, then hands the target over to a different node. */
    Future<?> close() {
        return cycle.transform(finished -> resign()).otherwise(false);
    }
}
