package io.github.indexercoordinator.lock;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.ShortOutput;
import io.github.indexercoordinator.lock.Ledger.Request;
import io.github.indexercoordinator.lock.LedgerField.Stored;
import io.github.indexercoordinator.lock.RunInfo.Reason;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The stored form of a ledger: one JSON object, without zeros and empty values. Adding a field or a value does not
 * change the format number, because nodes preserve what they do not know. Raise the number only for a change that older
 * versions would misread.
 */
final class LedgerText {
    /** The current format number. A ledger without a format number is also read in this format. */
    static final int FORMAT = 2;

    private static final int LONGEST_DETAIL = 200;
    private static final int LONGEST_SOURCE = 64;

    private LedgerText() {}

    /** Serializes a ledger. It builds no JSON tree, because every acquisition and release waits for this method. */
    static String write(Ledger ledger, UnknownFields unknown) {
        LastRun last = ledger.last();
        Pause pause = ledger.pause();
        StringBuilder json = new StringBuilder(1024);
        put(json, "format", FORMAT);
        put(json, "fence", last.fence());
        put(json, "run", last.ownerToken());
        put(json, "tries", last.tries());
        putObject(json, "last", info(last.info(), unknown.inLast()));
        put(json, "wanted", ledger.wantedFence());
        put(json, "settled", ledger.settledFence());
        putObject(json, "next", request(ledger.nextTrigger(), unknown.inNext()));
        put(json, "pause", pause.number());
        put(json, "pausedUntil", pause.untilMicros());
        put(json, "pausedBy", pause.by());
        put(json, "pauseReason", pause.reason());
        put(json, "pausedSince", pause.sinceMillis());
        StringBuilder ids = new StringBuilder();
        new TreeMap<>(ledger.triggerIds())
                .forEach((key, fence) -> name(ids, key).append(fence));
        putObject(json, "ids", ids);
        StringBuilder fields = new StringBuilder();
        new TreeMap<>(ledger.fields()).forEach((name, stored) -> putObject(fields, name, field(stored)));
        putObject(json, "fields", fields);
        return withUnknown(json, unknown.topLevel()).append('}').toString();
    }

    private static StringBuilder field(Stored stored) {
        StringBuilder json = new StringBuilder(256);
        put(json, "fence", stored.fence());
        put(json, "revision", stored.revision());
        return name(json, "value").append(stored.json());
    }

    private static StringBuilder info(RunInfo info, JsonObject unknown) {
        StringBuilder json = new StringBuilder(256);
        put(json, "node", info.node());
        put(json, "trigger", info.triggerId());
        put(json, "source", cut(info.source(), LONGEST_SOURCE));
        put(json, "by", cut(info.by(), LONGEST_SOURCE));
        if (info.reason() != Reason.TRIGGER && !unknown.containsKey("reason")) {
            put(json, "reason", info.reason().name().toLowerCase(Locale.ROOT));
        }
        put(json, "attempt", info.attempt());
        put(json, "previousRun", info.previousRun());
        put(json, "previousNode", info.previousNode());
        put(json, "startedAt", info.startedAtMillis());
        put(json, "outcome", info.outcome().label());
        put(json, "detail", ShortOutput.line(info.detail(), LONGEST_DETAIL));
        put(json, "endedAt", info.endedAtMillis());
        put(json, "failures", info.failures().times());
        put(json, "failingSince", info.failures().sinceMillis());
        put(json, "error", ShortOutput.line(info.failures().error().text(), LONGEST_DETAIL));
        put(json, "failingNode", info.failures().node());
        put(json, "failingRun", info.failures().runId());
        return withUnknown(json, unknown);
    }

    private static StringBuilder request(Request request, JsonObject unknown) {
        StringBuilder json = new StringBuilder(128);
        put(json, "trigger", request.triggerId());
        put(json, "source", cut(request.source(), LONGEST_SOURCE));
        put(json, "at", request.atMillis());
        put(json, "by", cut(request.by(), LONGEST_SOURCE));
        return withUnknown(json, unknown);
    }

    private static StringBuilder withUnknown(StringBuilder json, JsonObject unknown) {
        unknown.getMap().forEach((key, value) -> name(json, key).append(Json.encode(value)));
        return json;
    }

    private static void put(StringBuilder json, String name, long value) {
        if (value != 0) {
            name(json, name).append(value);
        }
    }

    private static void put(StringBuilder json, String name, String value) {
        if (!value.isEmpty()) {
            JsonStringEncoder.getInstance()
                    .quoteAsString(value, name(json, name).append('"'));
            json.append('"');
        }
    }

    private static void putObject(StringBuilder json, String name, StringBuilder members) {
        if (!members.isEmpty()) {
            name(json, name).append(members).append('}');
        }
    }

    /** Starts the next member of an object. The first one also opens the object. */
    private static StringBuilder name(StringBuilder json, String name) {
        JsonStringEncoder.getInstance().quoteAsString(name, json.append(json.isEmpty() ? "{\"" : ",\""));
        return json.append("\":");
    }

    private static String cut(String text, int longest) {
        return text.length() <= longest ? text : text.substring(0, longest);
    }

    /** Reads as much of a stored text as possible, so that one bad value never discards a pause or a pending run. */
    static Copy read(String text) {
        Optional<FieldReader> json = parse(text);
        if (json.isEmpty()) {
            return unreadable(text, LedgerFault.corrupt("not a JSON object"));
        }
        long format = json.get().number("format");
        return format > FORMAT ? unreadable(text, LedgerFault.newerFormat(format)) : readFields(text, json.get());
    }

    private static Optional<FieldReader> parse(String text) {
        try {
            return Json.decodeValue(text) instanceof JsonObject json
                    ? Optional.of(new FieldReader(json))
                    : Optional.empty();
        } catch (DecodeException malformed) {
            return Optional.empty();
        }
    }

    private static Copy unreadable(String text, LedgerFault fault) {
        return new Copy(text, Ledger.NONE, UnknownFields.NONE, Optional.of(fault));
    }

    private static Copy readFields(String text, FieldReader json) {
        FieldReader last = json.object("last");
        FieldReader next = json.object("next");
        Ledger ledger = new Ledger(
                new LastRun(json.number("fence"), json.text("run"), json.count("tries"), readInfo(last)),
                json.number("wanted"),
                json.number("settled"),
                new Request(next.text("trigger"), next.text("source"), next.number("at"), next.text("by")),
                new Pause(
                        json.number("pause"),
                        json.number("pausedUntil"),
                        json.text("pausedBy"),
                        json.text("pauseReason"),
                        json.number("pausedSince")),
                readIds(json.object("ids")),
                readTaggedFields(json.object("fields")));
        Optional<LedgerFault> fault = json.invalid().stream()
                .findFirst()
                .map(name -> LedgerFault.corrupt(Json.encode(cut(name, LONGEST_SOURCE)) + " has the wrong type"));
        return new Copy(text, ledger, new UnknownFields(ledger, json.unread(), last.unread(), next.unread()), fault);
    }

    private static Map<String, Long> readIds(FieldReader json) {
        Map<String, Long> ids = new HashMap<>();
        json.names().forEach(id -> ids.put(id, json.number(id)));
        return ids;
    }

    private static Map<String, Stored> readTaggedFields(FieldReader json) {
        Map<String, Stored> fields = new HashMap<>();
        for (String name : json.names()) {
            FieldReader field = json.object(name);
            String value = field.object("value").unread().encode();
            fields.put(name, new Stored(field.number("fence"), field.number("revision"), value));
        }
        return fields;
    }

    private static RunInfo readInfo(FieldReader json) {
        int failures = json.count("failures");
        String failingNode = json.text("failingNode");

        return new RunInfo(
                json.text("node"),
                json.text("trigger"),
                json.text("source"),
                json.text("by"),
                readReason(json),
                json.count("attempt"),
                json.text("previousRun"),
                json.text("previousNode"),
                json.number("startedAt"),
                RunOutcome.decode(json.text("outcome"), json.text("detail")),
                json.text("detail"),
                json.number("endedAt"),
                new RunInfo.Failures(
                        failures,
                        json.number("failingSince"),
                        RunError.decode(json.text("error")),
                        // Older versions store neither the failing node nor its run. The last run's node is the best
                        // guess.
                        failingNode.isEmpty() && failures != 0 ? json.text("node") : failingNode,
                        json.text("failingRun")));
    }

    /** An unknown reason is read as an ordinary trigger and is preserved like an unknown field. */
    private static Reason readReason(FieldReader json) {
        String name = json.text("reason");
        Optional<Reason> known = Stream.of(Reason.values())
                .filter(reason -> reason.name().equalsIgnoreCase(name))
                .findFirst();
        if (known.isEmpty() && !name.isEmpty()) {
            json.unread().put("reason", name);
        }
        return known.orElse(Reason.TRIGGER);
    }
}
