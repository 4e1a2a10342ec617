package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.monitor.fleet.AlertDelays;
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

/**
 * Sends the notifications for one target. Each target has its own instance on every node, so a slow target delays no
 * other. The nodes elect one <em>sender</em> per target; the others are <em>followers</em>. An {@link Incident} records
 * what the target has received about one problem. Not thread-safe.
 */
final class TargetNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(TargetNotifier.class);
    private static final Duration ELECTION_INTERVAL = Duration.ofSeconds(4);

    /**
     * The number of failures after which the sender offers its role. A single failure may be a brief outage of the
     * target, which a different node could not overcome either.
     */
    private static final int FAILURES_BEFORE_HANDOFF = 2;

    private final Channel channel;
    private final SenderElection election;
    private final IncidentStore store;
    private final Silences silences;
    private final Function<Notification, Future<Notification>> details;
    private final String node;
    private final InstantSource clock;
    private final OutageDelay outageDelay = new OutageDelay();
    private final LocalOutages outages;

    /** Empty for webhooks and commands, whose receivers do their own grouping. */
    private final Optional<Grouping> grouping;

    private Instant electedAt = Instant.EPOCH;
    private boolean sender;
    private boolean loaded;
    private boolean offering;
    private boolean quorumLost;
    private List<String> nextSenders = List.of();

    /** The problems that this draining node last sent for jobs that the newer nodes no longer have. */
    private Set<RunProblem> ownProblems = Set.of();

    /** The stores that were down in the last report although others were up. */
    private List<String> missingStores = List.of();

    private int failures;
    private Instant failedAt = Instant.EPOCH;
    private Instant notBefore = Instant.EPOCH;
    private Future<Void> cycle = Future.succeededFuture();

    private volatile DeliveryFaults faults = DeliveryFaults.NONE;
    /** The faults of deferred mails. They are not passed on to the next sender, because the mails stay on this node. */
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
        this.outages = new LocalOutages(store, outageDelay, node);
        this.grouping = channel.readByPeople() ? Optional.of(new Grouping()) : Optional.empty();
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
    void update(HealthReport latest, Predicate<Problem> wanted, Duration remind) {
        Instant now = clock.instant();
        reloadIfStoreReturned(latest);
        if (latest.quorumLost()) {
            prepareElectionAfterOutage(latest, now);
        }
        quorumLost = latest.quorumLost();
        HealthReport report = outageDelay.apply(latest, now);
        if (sender) {
            outages.observeAsSender(report, wanted, now);
        } else {
            outages.observe(report, wanted, now);
        }
        if (sender && !report.quorumLost()) {
            observe(report, wanted, now);
        }
        channel.mail().ifPresent(this::retryIfDue);
        if (cycle.isComplete()) {
            cycle = sendDue(report, wanted, remind)
                    .onFailure(cause -> LOG.debug("the notification state is unavailable", cause));
        }
    }

    /**
     * Arranges an election for when the quorum returns. The last sender gets time to reclaim its role, because only it
     * knows what it has sent during the outage.
     */
    private void prepareElectionAfterOutage(HealthReport report, Instant now) {
        electedAt = Instant.EPOCH;
        if (!sender && LocalOutages.listsOutage(report)) {
            election.awaitLastSender(now.plus(AlertDelays.SENDER_RETURN_TIME));
        }
    }

    private Future<Void> sendDue(HealthReport report, Predicate<Problem> wanted, Duration remind) {
        if (!report.quorumLost()) {
            return sendForRemovedJobs(report, wanted).compose(sent -> sendForFleet(report, remind));
        }
        if (sender || outages.hasWaitedForSender(clock.instant())) {
            return sendNext(outages.incidents(), remind);
        }
        return Future.succeededFuture();
    }

    private void observe(HealthReport report, Predicate<Problem> wanted, Instant now) {
        store.incidents().observe(report, wanted, now);
        if (channel.readByPeople()) {
            store.incidents().withholdReplaced(now);
        }
        grouping.ifPresent(groups -> groups.markHeld(store.incidents(), now));
    }

    /** Retries deferred mails even after this node has passed on the sender's role, because no other node has them. */
    private void retryIfDue(MailDelivery mail) {
        if (mail.isRetryDue()) {
            mail.retry().onSuccess(rejected -> noteWaitingMail(mail, rejected));
        }
    }

    private void noteWaitingMail(MailDelivery mail, Optional<String> rejectedAtRetry) {
        waitingMail = waitingMail.waiting(node, mail.deferred(), rejectedAtRetry, clock.instant());
    }

    /**
     * Reloads the incidents when a store returns. In a split, the nodes that used only that store had their own sender,
     * whose incidents this node must continue.
     */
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

    /**
     * Sends a draining node's last results for jobs that the newer nodes no longer have, and so cannot evaluate. The
     * node takes the sender's role to do so.
     */
    private Future<Void> sendForRemovedJobs(HealthReport report, Predicate<Problem> wanted) {
        Predicate<String> jobs = report.succession()::isLastRunOfRemoved;
        Set<RunProblem> current = Stream.concat(report.problems().stream(), report.occurrences().stream())
                .filter(problem -> jobs.test(problem.subject()) && !problem.quiet() && wanted.test(problem))
                .map(problem -> new RunProblem(problem.key(), problem.notes().runId()))
                .collect(Collectors.toSet());
        if (current.equals(ownProblems) || report.quorumLost()) {
            return Future.succeededFuture();
        }
        return takeRole().compose(taken -> {
            ownProblems = current;
            return sendResults(report, wanted, jobs);
        });
    }

    private Future<Void> takeRole() {
        return election.preempt(faults).compose(taken -> store.load()).compose(read -> {
            sender = true;
            loaded = true;
            setOffering(false);
            return Future.succeededFuture();
        });
    }

    private Future<Void> sendResults(HealthReport report, Predicate<Problem> wanted, Predicate<String> jobs) {
        observe(report, wanted, clock.instant());
        return sendAtOnce(problem -> jobs.test(problem.subject()));
    }

    /**
     * Sends the selected problems without the usual delays. The incidents are stored first, so that the next sender
     * repeats a delivery that does not finish here.
     */
    private Future<Void> sendAtOnce(Predicate<Problem> selected) {
        Instant now = clock.instant();
        Instant settled = now.plus(AlertDelays.SETTLING_TIME);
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
        if (!nextSenders.equals(report.succession().nextSenders())) {
            nextSenders = report.succession().nextSenders();
            electedAt = Instant.EPOCH;
        }
        if (next(store.incidents(), remind).isPresent()) {
            // A message is due, and only one node should send it. This node therefore withdraws any offer of its role,
            // and holds the election again. During a split, each side still has its own sender.
            setOffering(false);
            nextSenders = List.of();
        }
        boolean hasObserved = sender;
        return elect().compose(elected -> shareOutages()).compose(shared -> {
            if (!sender || !hasObserved) {
                return Future.succeededFuture();
            }
            // A failed write must not suppress the message. A duplicate is better than a lost message.
            return store.save(clock.instant())
                    .transform(saved -> isOffered() ? Future.<Void>succeededFuture() : sendUnlessSilenced(remind))
                    .compose(sent -> store.save(clock.instant()));
        });
    }

    /**
     * Moves this node's local outage incidents into the stored incidents. Only the sender may change those, so a
     * follower takes the role if no sender will report an outage that it knows of.
     */
    private Future<Void> shareOutages() {
        if (sender) {
            outages.moveToFleet();
            return Future.succeededFuture();
        }
        return outages.checkAgainstFleet(clock.instant()).compose(abandoned -> {
            if (!abandoned) {
                return Future.succeededFuture();
            }
            return takeRole().compose(taken -> {
                outages.moveToFleet();
                return store.save(clock.instant());
            });
        });
    }

    /**
     * Rereads the silences before sending, because those in the report can be a heartbeat old. If the read fails, the
     * message is sent.
     */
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
        boolean rested = now.isAfter(failedAt.plus(AlertDelays.REST_AFTER_FAILURE));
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

    /**
     * The next batch to send. A cycle sends only one, so that it takes at most one timeout and the role is renewed in
     * time.
     */
    private Optional<Notification> next(Incidents incidents, Duration remind) {
        Instant now = clock.instant();
        return Stream.of(Notification.Status.values())
                .filter(status -> !now.isBefore(notBefore))
                .map(status -> new Notification(status, due(incidents, status, now, remind)))
                .filter(message -> !message.items().isEmpty())
                .findFirst();
    }

    private List<Notification.Item> due(Incidents incidents, Notification.Status status, Instant now, Duration remind) {
        return grouping.map(groups -> groups.due(incidents, status, now, remind))
                .orElseGet(() -> incidents.due(status, now, remind));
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
                onDelivered(results.get(0).result(), incidents);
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
                grouping.ifPresent(groups -> groups.delivered(message, clock.instant()));
            } else {
                incidents.undelivered(message, clock.instant());
            }
        });
    }

    /** A delivery does not end the fault while the target has yet to accept an earlier message. */
    private void onDelivered(Optional<String> rejected, Incidents incidents) {
        Instant now = clock.instant();
        failures = 0;
        if (incidents.all().stream().noneMatch(incident -> incident.awaitsRetry(now))) {
            faults = faults.delivered(node, rejected, now);
        }
        channel.mail().ifPresent(mail -> noteWaitingMail(mail, Optional.empty()));
    }

    /**
     * Records a failed delivery, and offers the sender's role after repeated failures. The role is not offered if the
     * target asks for a delay, because it would refuse the other nodes too. Failures without a quorum do not count,
     * because no node can take the role then, and another node's later success would wrongly blame this one.
     */
    private void onFailed(Throwable cause) {
        failedAt = clock.instant();
        faults = faults.failed(node, String.valueOf(cause.getMessage()), failedAt);
        Duration wait = DeliveryException.retryAfterOf(cause);
        if (wait.isZero() && !quorumLost && ++failures >= FAILURES_BEFORE_HANDOFF) {
            setOffering(true);
            wait = AlertDelays.OFFER_TIME;
        }
        notBefore = failedAt.plus(wait);
    }

    /** The delivery problems of all nodes for this target. Thread-safe. */
    List<Problem> problems() {
        return Stream.of(faults, waitingMail)
                .flatMap(some -> some.problems(channel.name(), clock.instant()).stream())
                .toList();
    }

    /**
     * Sends the results of a stopping node's last runs, because the newer nodes that replace it may lack those jobs or
     * this target.
     */
    Future<Void> sendLastResults(HealthReport latest, Predicate<Problem> wanted) {
        HealthReport report = outageDelay.apply(latest, clock.instant());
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
                    return sendResults(report, wanted, report.succession().ranHere()::contains);
                });
    }

    /** Sends the held messages before the node stops, because no other node may be left to send them. */
    Future<Void> sendHeld() {
        Set<Problem.Key> held = grouping.map(groups -> groups.held(store.incidents(), clock.instant()))
                .orElse(Set.of());
        if (held.isEmpty()) {
            return Future.succeededFuture();
        }
        // Send even if the election fails. A duplicate is better than a lost message.
        cycle = cycle.transform(finished -> {
                    setOffering(false);
                    return elect();
                })
                .transform(elected -> {
                    if (!sender) {
                        return Future.succeededFuture();
                    }
                    return sendAtOnce(problem -> held.contains(problem.key()));
                });
        return cycle;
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
