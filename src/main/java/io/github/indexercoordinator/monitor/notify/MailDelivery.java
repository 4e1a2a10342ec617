package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.monitor.notify.MailTransport.Mail;
import io.github.indexercoordinator.monitor.notify.MailTransport.Refusal;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends mail to a target's recipients, and retries it for those that the server has deferred, for example by
 * greylisting. The others receive each mail once and without delay. The waiting mails are kept in memory. Not
 * thread-safe.
 */
final class MailDelivery {
    private static final Logger LOG = LoggerFactory.getLogger(MailDelivery.class);
    private static final Duration FIRST_DELAY = Duration.ofSeconds(5);
    private static final Duration MAX_DELAY = Duration.ofMinutes(1);
    private static final int MAX_WAITING = 100;

    private final MailTransport transport;
    private final InstantSource clock;
    private final Map<String, Backlog> backlogs = new LinkedHashMap<>();
    private boolean retrying;

    /** One recipient's waiting mails, the oldest first. */
    private static final class Backlog {
        final Deque<Mail> mails = new ArrayDeque<>();
        Refusal refusal;
        Duration delay = FIRST_DELAY;
        Instant dueAt;

        Backlog(Refusal refusal, Instant now) {
            this.refusal = refusal;
            dueAt = now.plus(delay);
        }

        void add(Mail mail) {
            mails.addLast(mail);
            if (mails.size() > MAX_WAITING) {
                logDropped(mails.removeFirst());
            }
        }

        void logDropped(Mail mail) {
            LOG.warn("dropped the mail \"{}\" to {}", mail.subject(), refusal.describe());
        }
    }

    MailDelivery(MailTransport transport, InstantSource clock) {
        this.transport = transport;
        this.clock = clock;
    }

    /**
     * Succeeds if the server accepts at least one recipient. The result names those that it has permanently rejected.
     */
    Future<Optional<String>> send(Mail mail) {
        List<String> all = transport.target().to();
        // A new mail queues behind a recipient's waiting mails, so that "resolved" does not arrive before "opened". If
        // every recipient has waiting mails, it is still attempted at once.
        List<String> ready =
                all.stream().filter(to -> !backlogs.containsKey(to)).toList();
        List<String> recipients = ready.isEmpty() ? all : ready;
        return transport.send(mail, recipients).map(refusals -> {
            all.stream()
                    .filter(to -> !recipients.contains(to))
                    .forEach(to -> Optional.ofNullable(backlogs.get(to)).ifPresent(backlog -> backlog.add(mail)));
            refusals.stream()
                    .filter(refusal -> !refusal.permanent())
                    .forEach(refusal -> backlogs.computeIfAbsent(
                                    refusal.recipient(), to -> new Backlog(refusal, clock.instant()))
                            .add(mail));
            return describe(
                    "rejected", refusals.stream().filter(Refusal::permanent).toList());
        });
    }

    boolean isRetryDue() {
        return !retrying && backlogs.values().stream().anyMatch(this::isDue);
    }

    private boolean isDue(Backlog backlog) {
        return !clock.instant().isBefore(backlog.dueAt);
    }

    /**
     * Retries the oldest mail of each recipient that is due. The result names permanently rejected recipients. Never
     * fails.
     */
    Future<Optional<String>> retry() {
        List<Future<Optional<Refusal>>> attempts = List.copyOf(backlogs.values()).stream()
                .filter(this::isDue)
                .map(this::retry)
                .toList();
        retrying = true;
        return Future.all(attempts)
                .andThen(done -> retrying = false)
                .map(all -> describe(
                        "rejected",
                        attempts.stream()
                                .flatMap(attempt -> attempt.result().stream())
                                .filter(Refusal::permanent)
                                .toList()));
    }

    private Future<Optional<Refusal>> retry(Backlog backlog) {
        String recipient = backlog.refusal.recipient();
        Mail oldest = backlog.mails.getFirst();
        return transport.sendToOne(oldest, recipient, Channel.TIMEOUT).map(refusal -> {
            if (refusal.isPresent() && !refusal.get().permanent()) {
                backlog.refusal = refusal.get();
                backlog.delay = Collections.min(List.of(backlog.delay.multipliedBy(2), MAX_DELAY));
                backlog.dueAt = clock.instant().plus(backlog.delay);
            } else {
                backlog.mails.remove(oldest);
                backlogs.values().removeIf(each -> each.mails.isEmpty());
            }
            return refusal;
        });
    }

    /** Names the recipients that have waiting mails, with the server's last reply. */
    Optional<String> deferred() {
        return describe(
                "deferred",
                backlogs.values().stream().map(backlog -> backlog.refusal).toList());
    }

    /** Logs the waiting mails, which are dropped because the node stops or the target has changed. */
    void close() {
        backlogs.values().forEach(backlog -> backlog.mails.forEach(backlog::logDropped));
    }

    private static Optional<String> describe(String verb, List<Refusal> refusals) {
        return refusals.isEmpty()
                ? Optional.empty()
                : Optional.of(refusals.stream()
                        .map(Refusal::describe)
                        .collect(Collectors.joining(", ", "the server " + verb + " ", "")));
    }
}
