package io.github.indexercoordinator.node.socket;

import io.github.indexercoordinator.config.Durations;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.indexer.Exec.Result;
import io.github.indexercoordinator.indexer.ExecMessages;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.trigger.TriggerDecisions;
import io.github.indexercoordinator.trigger.TriggerSlot;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetSocket;
import io.vertx.core.parsetools.RecordParser;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves one connection to the local socket. Each request line gets one reply, in order. Used from the socket's
 * context.
 */
final class SocketClient {
    /**
     * How long a {@code lock} request with a negative timeout waits. The wait also ends when the client disconnects.
     */
    private static final Duration ENDLESS = Duration.ofDays(365);

    private static final String OK = "ok";
    private static final String NO = "no";

    private final NetSocket socket;
    private final String user;
    private final LocalSocketVerticle server;
    private final SocketLocks locks;
    private final OrphanedLocks orphans;
    private final Lifelines lifelines;
    private Future<?> lastReply = Future.succeededFuture();
    private int pendingRequests;
    private Optional<ClientIdentity> client = Optional.empty();
    private String program;
    private String errorKind = "none";
    private String lifeline = "";
    private List<String> callingRuns = List.of();
    private @Nullable ClientLock lock;
    private @Nullable RelayedCommand command;
    private boolean disconnected;

    /** @param user the client's user, as the kernel reports it */
    SocketClient(
            NetSocket socket,
            String user,
            LocalSocketVerticle server,
            SocketLocks locks,
            OrphanedLocks orphans,
            Lifelines lifelines) {
        this.socket = socket;
        this.user = user;
        this.server = server;
        this.locks = locks;
        this.orphans = orphans;
        this.lifelines = lifelines;
        this.program = "of " + user;
    }

    void listen() {
        RecordParser lines = RecordParser.newDelimited("\n", this::onLine).maxRecordSize(Limits.DOOR_LINE_BYTES);
        lines.exceptionHandler(tooLong -> disconnect());
        socket.handler(lines);
    }

    /** Whether the client has neither a lock nor a request in progress. */
    boolean isIdle() {
        return pendingRequests == 0 && (lock == null || lock.over());
    }

    void disconnect() {
        socket.close().onFailure(closed -> {});
    }

    /** Releases the client's locks. Those of a running command are left to expire. */
    void onDisconnect() {
        disconnected = true;
        lifelines.remove(lifeline);
        if (command != null) {
            command.onDisconnect();
        }
        if (lock != null) {
            lock.releaseWithoutResult().onFailure(never -> {});
        }
    }

    /** Handles one line from the client. Never pauses the socket, because a disconnect is detected only by reading. */
    private void onLine(Buffer line) {
        if (command != null) {
            command.onLine(line.toString());
            return;
        }
        pendingRequests++;
        if (line.length() > Limits.DOOR_LINE_BYTES || pendingRequests > Limits.DOOR_LINES || socket.writeQueueFull()) {
            disconnect();
            return;
        }
        String[] words = line.toString().strip().split("\\s+", 2);
        lastReply = lastReply
                .transform(before -> answer(words[0], words.length > 1 ? words[1] : ""))
                .onFailure(failure -> errorKind = RequestError.kindOf(failure))
                .otherwise(failure -> "error " + PrintableText.escaped(String.valueOf(failure.getMessage())))
                .onSuccess(answer -> {
                    pendingRequests--;
                    socket.write(answer + "\n").onFailure(closed -> {});
                });
    }

    private Future<String> answer(String verb, String rest) {
        if (disconnected) {
            return Future.failedFuture("the client has disconnected");
        }
        try {
            return switch (verb) {
                case "process" -> process(rest.split("\\s+", 2));
                case "lock" -> lock(List.of(rest.split("\\s+")));
                case "held" -> Future.succeededFuture(held());
                case "unlock" -> {
                    String reply = lock != null && lock.held() ? OK : NO;
                    yield unlock().map(reply);
                }
                case "exec" -> exec(List.of(rest.split("\\s+")), Optional.empty());
                case "resume" -> resume(List.of(rest.split("\\s+")));
                case "calling-runs" -> {
                    callingRuns = List.of(rest.split("\\s+"));
                    yield Future.succeededFuture(OK);
                }
                case "slot" -> slot(List.of(rest.split("\\s+")));
                case "resume-slot" -> resumeSlot(List.of(rest.split("\\s+")));
                case "trigger" -> trigger(List.of(rest.split("\\s+")));
                case "trigger-slot" -> triggerSlot(List.of(rest.split("\\s+")));
                case "grace" -> grace(List.of(rest.split("\\s+")));
                case "recovering" ->
                    Future.succeededFuture(server.restartWait(rest)
                            .map(reason -> OK + " " + reason)
                            .orElse(NO));
                case "page" -> page(List.of(rest.split("\\s+")));
                case "status" -> server.status(rest).map(status -> OK + " " + status);
                case "error-kind" -> Future.succeededFuture(OK + " " + errorKind);
                default ->
                    Future.failedFuture(new RequestError(
                            RequestError.Kind.UNSUPPORTED,
                            "unknown request \"" + PrintableText.excerpt(verb)
                                    + "\"; use lock, held, unlock, process, trigger, status or page"));
            };
        } catch (NumberFormatException e) {
            return Future.failedFuture(verb + " needs a number as its first argument");
        } catch (IOException e) {
            return Future.failedFuture("cannot create a lifeline next to the socket: " + e);
        }
    }

    /** Identifies the client, and gives it back the locks that it held before the node restarted. */
    private Future<String> process(String[] words) throws IOException {
        ClientIdentity identity = ClientIdentity.of(Long.parseLong(words[0]), words.length > 1 ? words[1] : "", user);
        Optional<ClientLock> adopted = lock == null ? orphans.adopt(identity) : Optional.empty();
        if (adopted.isPresent()) {
            lock = adopted.get();
            lifelines.remove(lifeline);
            lifeline = lock.client().orElseThrow().lifeline();
        }
        if (!identity.visible() && lifeline.isEmpty()) {
            lifeline = lifelines.create();
        }
        client = Optional.of(identity.withLifeline(lifeline));
        program = identity.describe();
        String reply = identity.visible() ? OK : OK + " lifeline " + lifeline;
        return adopted.map(found -> found.answer().map(reply)).orElseGet(() -> Future.succeededFuture(reply));
    }

    private Future<String> lock(List<String> words) {
        double seconds = Double.parseDouble(words.get(0));
        Duration timeout = seconds < 0 ? ENDLESS : Durations.ofSeconds(seconds);
        List<String> names = names(words);
        if (lock != null && lock.held()) {
            return lock.names().containsAll(names)
                    ? Future.succeededFuture(held())
                    : Future.failedFuture("this connection already holds " + String.join(", ", lock.names())
                            + "; lock all names at once, or open another connection");
        }
        return unlock().compose(free -> {
            if (disconnected) {
                return Future.failedFuture("the client has disconnected");
            }
            ClientLock requested = locks.lock(names, timeout, client, program);
            lock = requested;
            return requested
                    .answer()
                    .map(refusal -> refusal.map(SocketClient::refused).orElseGet(() -> held()));
        });
    }

    /** Replies with the output of {@code status}, with tabs between the lines. */
    private Future<String> page(List<String> words) {
        return server.page(words.subList(1, words.size()), words.get(0).equals("colour"))
                .map(lines -> OK + " " + String.join("\t", lines));
    }

    /**
     * Replies with the exit code of {@code exec} when the command has exited. Until then, the connection carries the
     * guard's lines.
     */
    private Future<String> exec(List<String> names, Optional<String> resumed) {
        return relay(locks.exec(names, resumed, this::send), SocketClient::refused);
    }

    private Future<String> relay(RelayedCommand requested, Function<Result, String> refusal) {
        command = requested;
        return requested
                .result()
                .map(result ->
                        result instanceof Result.Ended ended ? OK + " " + ended.exitCode() : refusal.apply(result))
                .onComplete(over -> command = null);
    }

    private void send(String line) {
        socket.write(line + "\n").onFailure(closed -> {});
    }

    /** Handles one attempt of {@code exec --slot}. The client repeats the request for as long as it waits. */
    private Future<String> slot(List<String> words) {
        SlotRequest request = SlotRequest.parse(words, user, server.uptime());
        IndexerSettings settings = server.indexer(request.job());
        String job = settings.id();
        ExecMessages messages = new ExecMessages(List.of(job));
        if (server.isTurnedOff(job)) {
            return Future.succeededFuture("skipped " + messages.about("skipped, because the job is disabled"));
        }
        Duration waited = request.age(server.uptime());
        RelayedCommand requested = locks.slot(job, request.call(), this::send);
        requested.result().onSuccess(result -> {
            if (result instanceof Result.Ended) {
                server.slotRunEnded(job);
            } else if (result instanceof Result.Unanswered unanswered
                    && unanswered.reason().isEmpty()) {
                server.slotMissed(job, request.slotStart(), waited);
            }
        });
        return relay(requested, result -> slotRefused(result, messages));
    }

    /** Replies with the number of seconds for which an {@code exec --slot} may wait for the lock stores. */
    private Future<String> grace(List<String> words) {
        if (words.size() != 2) {
            return Future.failedFuture("usage: grace UNIX_TIME JOB");
        }
        Duration grace = Timetable.graceOfCall(server.indexer(words.get(1)), SlotRequest.calledTime(words.get(0)));
        return Future.succeededFuture(OK + " " + grace.toSeconds());
    }

    private String slotRefused(Result why, ExecMessages messages) {
        if (why instanceof Result.SlotRefused refused) {
            if (refused.isBlockedBy(callingRuns)) {
                return "nested " + messages.nestedSlot();
            }
            String verdict =
                    switch (refused.kind()) {
                        case WAITS -> "wait";
                        case COVERED, PAUSED -> "skipped";
                        case SETTLED, GRANTED -> "cancelled";
                        case GIVEN_UP -> "unstarted";
                    };
            return verdict + " " + messages.slotRefused(refused);
        }
        if (why instanceof Result.AwaitsOtherServers) {
            return "reconnecting " + messages.awaitsOtherServers();
        }
        if (why instanceof Result.Unanswered unanswered && unanswered.reason().isPresent()) {
            return "wait " + messages.about(unanswered.reason().get());
        }
        if (why instanceof Result.Unanswered && server.isRefusedByStores()) {
            // The launcher of 1.2 does not know this verdict, and matches "login is refused" instead.
            return "denied no lock store responds: the node's login is refused; run indexer-coordinator doctor";
        }
        return refused(why);
    }

    private Future<String> resumeSlot(List<String> words) {
        return words.size() == 2
                ? relay(
                        locks.resumeSlot(server.indexer(words.get(1)).id(), words.get(0), user, this::send),
                        SocketClient::refused)
                : Future.failedFuture("usage: resume-slot OWNER JOB");
    }

    /**
     * Continues an {@code exec} after a node restart. Only the node's user may do so, because that user could also kill
     * the command.
     */
    private Future<String> resume(List<String> words) {
        return user.equals(ThisUser.nameOrUid())
                ? exec(words.subList(1, words.size()), Optional.of(words.get(0)))
                : Future.failedFuture("only the node's user can resume a command");
    }

    private Future<String> trigger(List<String> words) {
        return server.trigger(names(words), triggerId(words.get(0)), Optional.empty(), user)
                .map(SocketClient::triggered);
    }

    /** Handles a trigger that waits for the lock stores. The client repeats it for the jobs that are still waiting. */
    private Future<String> triggerSlot(List<String> words) {
        if (words.size() < 3) {
            return Future.failedFuture("usage: trigger-slot AGE SECONDS|id=ID JOB...");
        }
        Duration age = Durations.ofSeconds(Double.parseDouble(words.get(0)));
        return server.trigger(names(words.subList(1, words.size())), triggerId(words.get(1)), Optional.of(age), user)
                .map(SocketClient::triggered);
    }

    private static String triggered(List<JsonObject> decisions) {
        List<JsonObject> unconfirmed = decisions.stream()
                .filter(decision -> !TriggerDecisions.confirms(decision))
                .toList();
        String text = new JsonArray(decisions).encode();
        if (unconfirmed.isEmpty()) {
            return OK + " " + text;
        }
        boolean allWait = unconfirmed.stream()
                .allMatch(decision -> TriggerDecisions.remainingWait(decision).isPresent());
        return (allWait ? "wait" : NO) + " " + text;
    }

    /** Derives the trigger id from {@code id=ID}, or from the length of a slot in seconds, where 0 means no slot. */
    private static String triggerId(String word) {
        if (word.startsWith("id=")) {
            return word.substring("id=".length());
        }
        Duration slot = Duration.ofSeconds(Long.parseLong(word));
        return slot.isZero()
                ? UUID.randomUUID().toString()
                : new TriggerSlot(slot).id(InstantSource.system().instant());
    }

    /** The lock or job names, which follow the first argument. */
    private static List<String> names(List<String> words) {
        return words.subList(1, words.size()).stream().distinct().toList();
    }

    private static String refused(Result why) {
        if (why instanceof Result.Held held) {
            return NO + " " + describe(held.holder());
        }
        if (why instanceof Result.GivenUp) {
            return NO + " the command was not started";
        }
        Optional<String> reason = why instanceof Result.Unanswered unanswered ? unanswered.reason() : Optional.empty();
        return "silent no lock store responds" + reason.map(text -> ": " + text).orElse("");
    }

    /** Describes a holder, such as {@code price is held by web2 for 53 s}. */
    private static String describe(Holder holder) {
        String who = holder.node().orElseGet(() -> PrintableText.excerpt(holder.ownerToken()));
        return holder.name() + " is held by " + who
                + holder.expiresIn()
                        .map(left -> " for %d s".formatted(left.toSeconds() + 1))
                        .orElse("");
    }

    private String held() {
        return lock == null || !lock.held()
                ? NO
                : OK + " " + BigDecimal.valueOf(lock.until().toMillis(), 3) + " " + lock.fence();
    }

    private Future<Void> unlock() {
        ClientLock held = lock;
        lock = null;
        return held == null ? Future.succeededFuture() : held.release();
    }
}
