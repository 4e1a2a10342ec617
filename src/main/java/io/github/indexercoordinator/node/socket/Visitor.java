package io.github.indexercoordinator.node.socket;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.PrintableText;
import io.github.indexercoordinator.indexer.Exec.Result;
import io.github.indexercoordinator.indexer.ExecMessages;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.SlotCall;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.trigger.TriggerDecisions;
import io.github.indexercoordinator.trigger.TriggerSlot;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.net.NetSocket;
import io.vertx.core.parsetools.RecordParser;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One program that is connected: each line it sends is answered by one, in their order. Used from the door's context. */
final class Visitor {
    /** As good as for ever, as long as somebody is there who waits. */
    private static final Duration ENDLESS = Duration.ofDays(365);

    private static final String OK = "ok";
    private static final String NO = "no";

    private final NetSocket socket;
    private final String user;
    private final DoorVerticle door;
    private final SocketLocks locks;
    private final OrphanedHolds orphans;
    private final Lifelines lifelines;
    private Future<?> last = Future.succeededFuture();
    private int waiting;
    private Optional<ClientIdentity> client = Optional.empty();
    private String program;
    private String errorKind = "none";
    private String lifeline = "";
    private @Nullable Hold hold;
    private @Nullable ExecCall call;
    private boolean gone;

    /** @param user who is connected, as the kernel says */
    Visitor(
            NetSocket socket,
            String user,
            DoorVerticle door,
            SocketLocks locks,
            OrphanedHolds orphans,
            Lifelines lifelines) {
        this.socket = socket;
        this.user = user;
        this.door = door;
        this.locks = locks;
        this.orphans = orphans;
        this.lifelines = lifelines;
        this.program = "of " + user;
    }

    void listen() {
        RecordParser lines = RecordParser.newDelimited("\n", this::heard).maxRecordSize(Limits.DOOR_LINE_BYTES);
        lines.exceptionHandler(tooLong -> leave());
        socket.handler(lines);
    }

    /** Whether nothing would be lost if it went. */
    boolean idle() {
        return waiting == 0 && (hold == null || hold.over());
    }

    void leave() {
        socket.close().onFailure(gone -> {});
    }

    /** The connection is closed: its locks are free. */
    void left() {
        gone = true;
        lifelines.remove(lifeline);
        if (call != null) {
            call.left();
        }
        if (hold != null) {
            hold.releaseWithoutResult().onFailure(never -> {});
        }
    }

    /** Never stops reading, for only who reads hears that a program has gone. */
    private void heard(Buffer line) {
        if (call != null) {
            call.hear(line.toString());
            return;
        }
        waiting++;
        if (line.length() > Limits.DOOR_LINE_BYTES || waiting > Limits.DOOR_LINES || socket.writeQueueFull()) {
            leave();
            return;
        }
        String[] words = line.toString().strip().split("\\s+", 2);
        last = last.transform(before -> answer(words[0], words.length > 1 ? words[1] : ""))
                .onFailure(failure -> errorKind = RequestError.kindOf(failure))
                .otherwise(failure -> "error " + PrintableText.escaped(String.valueOf(failure.getMessage())))
                .onSuccess(answer -> {
                    waiting--;
                    socket.write(answer + "\n").onFailure(gone -> {});
                });
    }

    private Future<String> answer(String what, String rest) {
        if (gone) {
            return Future.failedFuture("the client has disconnected");
        }
        try {
            return switch (what) {
                case "process" -> process(rest.split("\\s+", 2));
                case "lock" -> lock(List.of(rest.split("\\s+")));
                case "held" -> Future.succeededFuture(held());
                case "unlock" -> {
                    String had = hold != null && hold.held() ? OK : NO;
                    yield unlock().map(had);
                }
                case "exec" -> exec(List.of(rest.split("\\s+")), Optional.empty());
                case "resume" -> resume(List.of(rest.split("\\s+")));
                case "slot" -> slot(List.of(rest.split("\\s+")));
                case "resume-slot" -> resumeSlot(List.of(rest.split("\\s+")));
                case "trigger" -> trigger(List.of(rest.split("\\s+")));
                case "recovering" ->
                    Future.succeededFuture(door.restartWait(rest)
                            .map(reason -> OK + " " + reason)
                            .orElse(NO));
                case "page" -> page(List.of(rest.split("\\s+")));
                case "status" -> door.status(rest).map(status -> OK + " " + status);
                case "error-kind" -> Future.succeededFuture(OK + " " + errorKind);
                default ->
                    Future.failedFuture(new RequestError(
                            RequestError.Kind.UNSUPPORTED,
                            "unknown request \"" + PrintableText.excerpt(what)
                                    + "\"; use lock, held, unlock, process, trigger, status or page"));
            };
        } catch (NumberFormatException e) {
            return Future.failedFuture(what + " needs a number as its first argument");
        } catch (IOException e) {
            return Future.failedFuture("cannot create a lifeline next to the socket: " + e);
        }
    }

    /** Identifies the client, and gives it back the locks that it held before the node restarted. */
    private Future<String> process(String[] words) throws IOException {
        ClientIdentity identity = ClientIdentity.of(Long.parseLong(words[0]), words.length > 1 ? words[1] : "", user);
        Optional<Hold> adopted = hold == null ? orphans.adopt(identity) : Optional.empty();
        if (adopted.isPresent()) {
            hold = adopted.get();
            lifelines.remove(lifeline);
            lifeline = hold.client().orElseThrow().lifeline();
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
        Duration patience = seconds < 0 ? ENDLESS : Duration.ofMillis((long) (1000 * seconds));
        List<String> names = names(words);
        if (hold != null && hold.held()) {
            return hold.names().containsAll(names)
                    ? Future.succeededFuture(held())
                    : Future.failedFuture("this connection already holds " + String.join(", ", hold.names())
                            + "; lock all names at once, or open another connection");
        }
        return unlock().compose(free -> {
            if (gone) {
                return Future.failedFuture("the client has disconnected");
            }
            Hold asked = locks.lock(names, patience, client, program);
            hold = asked;
            return asked.answer().map(refusal -> refusal.map(Visitor::refused).orElseGet(() -> held()));
        });
    }

    /** What {@code status} prints, with tabs between the lines. */
    private Future<String> page(List<String> words) {
        return door.page(words.subList(1, words.size()), words.get(0).equals("colour"))
                .map(lines -> OK + " " + String.join("\t", lines));
    }

    /** Answered when the command has ended. Until then each line here is for its guard, or from it. */
    private Future<String> exec(List<String> names, Optional<String> resumed) {
        return relay(locks.exec(names, resumed, this::send), Visitor::refused);
    }

    private Future<String> relay(ExecCall asked, Function<Result, String> refusal) {
        call = asked;
        return asked.result()
                .map(result -> result instanceof Result.Ended ? OK : refusal.apply(result))
                .onComplete(over -> call = null);
    }

    private void send(String line) {
        socket.write(line + "\n").onFailure(gone -> {});
    }

    /** One try of {@code exec --slot}. The client repeats the same line for as long as it waits. */
    private Future<String> slot(List<String> words) {
        boolean canStart = words.size() == 4;
        if (!canStart && !(words.size() == 5 && words.get(4).equals("cannot-start"))) {
            return Future.failedFuture("usage: slot SECONDS UNIX_TIME UPTIME JOB [cannot-start]");
        }
        Instant calledTime = Instant.ofEpochSecond(Long.parseLong(words.get(1)));
        if (calledTime.isAfter(Instant.now().plus(Limits.SLOT_AHEAD))) {
            return Future.failedFuture("UNIX_TIME " + calledTime + " is in the future; check the caller's clock");
        }
        double uptime = Double.parseDouble(words.get(2));
        if (!(uptime >= 0 && uptime <= door.uptime().plus(Limits.SLOT_AHEAD).toSeconds())) {
            return Future.failedFuture("UPTIME must be the first number of /proc/uptime at the time of the call");
        }
        String id = new TriggerSlot(Duration.ofSeconds(Long.parseLong(words.get(0)))).id(calledTime);
        Duration calledAt = Duration.ofMillis((long) (1000 * uptime)).plus(BootClock.STEP);
        String job = door.indexer(words.get(3)).id();
        ExecCall asked = locks.slot(job, new SlotCall(id, calledAt, user, canStart), this::send);
        return relay(asked, result -> slotRefused(result, new ExecMessages(List.of(job))));
    }

    private static String slotRefused(Result why, ExecMessages messages) {
        if (why instanceof Result.SlotRefused refused) {
            String verdict =
                    switch (refused.kind()) {
                        case WAITS -> "wait";
                        case COVERED, PAUSED -> "skipped";
                        case SETTLED, GRANTED, GIVEN_UP -> "cancelled";
                    };
            return verdict + " " + messages.slotRefused(refused);
        }
        if (why instanceof Result.Unanswered unanswered && unanswered.reason().isPresent()) {
            return "wait " + messages.about(unanswered.reason().get());
        }
        return refused(why);
    }

    private Future<String> resumeSlot(List<String> words) {
        return words.size() == 2
                ? relay(
                        locks.resumeSlot(door.indexer(words.get(1)).id(), words.get(0), user, this::send),
                        Visitor::refused)
                : Future.failedFuture("usage: resume-slot OWNER JOB");
    }

    /** The same for a command that an earlier node has kept the locks for: they are its user's, who could as well end it. */
    private Future<String> resume(List<String> words) {
        return user.equals(System.getProperty("user.name"))
                ? exec(words.subList(1, words.size()), Optional.of(words.get(0)))
                : Future.failedFuture("only the node's user can resume a command");
    }

    private Future<String> trigger(List<String> words) {
        return door.trigger(names(words), triggerId(words.get(0))).map(decisions -> {
            boolean heard = decisions.stream().allMatch(TriggerDecisions::confirms);
            return (heard ? OK : NO) + " " + new JsonArray(decisions).encode();
        });
    }

    /** From {@code id=ID}, or from the length of a slot in seconds, where 0 means no slot. */
    private static String triggerId(String word) {
        if (word.startsWith("id=")) {
            return word.substring("id=".length());
        }
        Duration slot = Duration.ofSeconds(Long.parseLong(word));
        return slot.isZero()
                ? UUID.randomUUID().toString()
                : new TriggerSlot(slot).id(InstantSource.system().instant());
    }

    /** Behind a number. */
    private static List<String> names(List<String> words) {
        return words.subList(1, words.size()).stream().distinct().toList();
    }

    private static String refused(Result why) {
        if (why instanceof Result.Held held) {
            return NO + " " + text(held.holder());
        }
        Optional<String> reason = why instanceof Result.Unanswered unanswered ? unanswered.reason() : Optional.empty();
        return "silent no lock store responds" + reason.map(text -> ": " + text).orElse("");
    }

    /** {@code price is held by web2 for 53 s}. */
    private static String text(Holder holder) {
        String who = holder.node().orElseGet(() -> PrintableText.excerpt(holder.ownerToken()));
        return holder.name() + " is held by " + who
                + holder.remainingTtl()
                        .map(left -> " for %d s".formatted(left.toSeconds() + 1))
                        .orElse("");
    }

    private String held() {
        return hold == null || !hold.held()
                ? NO
                : OK + " " + BigDecimal.valueOf(hold.until().toMillis(), 3) + " " + hold.fence();
    }

    private Future<Void> unlock() {
        Hold held = hold;
        hold = null;
        return held == null ? Future.succeededFuture() : held.release();
    }
}
