package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.trigger.TriggerRejection.Cause;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses and validates a trigger message: a job name, several names separated by commas or spaces, or the JSON
 * {@code {"indexer": "…" or […], "id": "…", "source": "…"}}. Invalid input becomes a rejection, never an exception.
 * Thread-safe.
 */
public final class TriggerParser {
    /**
     * The JSON field with which the {@code reindex} command asks to rebuild only invalid Magento indexes; see
     * {@link TriggerOrigin#REINDEX_REQUIRED}.
     */
    public static final String ONLY_INVALID = "onlyInvalid";

    /**
     * The JSON field that holds the age of a {@code trigger --slot} call in milliseconds. Its presence asks the node to
     * wait for the lock stores.
     */
    public static final String CALLED_MS_AGO = "calledMsAgo";

    /** The JSON field that names the user who sends a trigger. */
    public static final String BY = "by";

    private static final Duration OLDEST_CALL = Duration.ofDays(1);
    private static final Pattern SEPARATORS = Pattern.compile("[,\\s]+");
    /** A trigger id has 1 to 128 printable ASCII characters. */
    public static final Pattern VALID_ID = Pattern.compile("[ -~]{1," + Limits.TRIGGER_ID_CHARACTERS + "}");

    // Limits the work for one message. 64 KiB can hold 32,000 unknown names, and each rejected name is compared with
    // every job name to find a suggestion.
    private static final int MAX_REJECTIONS = 8;

    private final KnownJobs known;
    private final InstantSource clock;
    private final CallGrace grace;

    /** A parser that rejects every name except those of these jobs. */
    public TriggerParser(KnownJobs jobs) {
        this(jobs, InstantSource.system());
    }

    TriggerParser(KnownJobs jobs, InstantSource clock) {
        this(jobs, clock, CallGrace.NONE);
    }

    /** A parser whose triggers wait for the lock stores if their message has {@link #CALLED_MS_AGO}. */
    public TriggerParser(KnownJobs jobs, CallGrace grace) {
        this(jobs, InstantSource.system(), grace);
    }

    private TriggerParser(KnownJobs jobs, InstantSource clock, CallGrace grace) {
        this.known = jobs;
        this.clock = clock;
        this.grace = grace;
    }

    /**
     * Parses a text message.
     *
     * @param source the triggers' source, unless the message names one
     */
    public ParsedTriggers parse(String message, String source) {
        if (message.length() > Limits.MESSAGE_BYTES) {
            return ParsedTriggers.tooLarge(message.length());
        }
        String text = message.strip();
        return text.startsWith("{") ? parseJson(text, source) : parseList(text, source);
    }

    /** Parses a JSON message. Unknown fields are ignored. */
    public ParsedTriggers parse(JsonObject message, String source) {
        Object id = message.getValue("id");
        if (id != null && !(id instanceof String text && VALID_ID.matcher(text).matches())) {
            return rejectId(message.getValue("indexer"), Optional.empty(), badId(id));
        }
        if (id instanceof String text
                && TriggerSlot.startOf(text).isAfter(clock.instant().plus(Limits.SLOT_AHEAD))) {
            return rejectId(
                    message.getValue("indexer"),
                    Optional.of(text),
                    "\"id\" names a future slot, " + text + "; check the clocks of the caller and the node");
        }
        Object from = message.getValue("source");
        if (from != null && !(from instanceof String)) {
            return rejected(Cause.MALFORMED, "\"source\" must be text, not " + PrintableText.excerpt(from.toString()));
        }
        String stored = from == null ? source : TriggerOrigin.callerSource(PrintableText.excerpt((String) from));
        boolean onlyInvalid = Boolean.TRUE.equals(message.getValue(ONLY_INVALID));
        ParsedTriggers parsed = byValue(
                message.getValue("indexer"),
                Optional.ofNullable((String) id),
                onlyInvalid ? TriggerOrigin.REINDEX_REQUIRED.source() : stored);
        if (message.getValue(BY) instanceof String user) {
            parsed = sentBy(parsed, PrintableText.excerpt(user));
        }
        Object age = message.getValue(CALLED_MS_AGO);
        return age == null ? parsed : asSlotCalls(parsed, age);
    }

    private static ParsedTriggers sentBy(ParsedTriggers parsed, String user) {
        return new ParsedTriggers(
                parsed.triggers().stream().map(trigger -> trigger.sentBy(user)).toList(), parsed.rejections());
    }

    private ParsedTriggers asSlotCalls(ParsedTriggers parsed, Object age) {
        if (!(age instanceof Number millis
                && millis.doubleValue() >= 0
                && millis.doubleValue() <= OLDEST_CALL.toMillis())) {
            return rejected(
                    Cause.MALFORMED,
                    "\"%s\" must be a number from 0 to %d, not %s"
                            .formatted(CALLED_MS_AGO, OLDEST_CALL.toMillis(), PrintableText.excerpt(age.toString())));
        }
        Duration sinceCall = Duration.ofMillis(millis.longValue());
        List<Trigger> calls = parsed.triggers().stream()
                .map(trigger -> trigger.withSlot(grace.slotOf(trigger.job(), sinceCall)))
                .toList();
        return new ParsedTriggers(calls, parsed.rejections());
    }

    private ParsedTriggers parseJson(String text, String source) {
        try {
            return parse(new JsonObject(text), source);
        } catch (DecodeException e) {
            return rejected(Cause.MALFORMED, "not JSON: " + PrintableText.excerpt(text));
        }
    }

    private ParsedTriggers parseList(String text, String source) {
        List<String> names = Arrays.stream(SEPARATORS.split(text))
                .filter(name -> !name.isEmpty())
                .toList();
        return byName(names, Optional.empty(), source);
    }

    /** Parses the value of the JSON field {@code indexer}, which is a name or an array of names. */
    private ParsedTriggers byValue(@Nullable Object value, Optional<String> id, String source) {
        if (value instanceof String name) {
            return byName(List.of(name), id, source);
        }
        if (value instanceof JsonArray names && names.stream().allMatch(String.class::isInstance)) {
            return byName(names.stream().map(String.class::cast).toList(), id, source);
        }
        String found = value == null ? "missing" : "not " + PrintableText.excerpt(value.toString());
        return rejected(Cause.MALFORMED, "\"indexer\" must be a name or a list of names; it is " + found);
    }

    /** Creates one trigger for each distinct job name, in the order of the message, and rejects unknown and refused ones. */
    private ParsedTriggers byName(List<String> names, Optional<String> id, String source) {
        Set<String> distinct = new LinkedHashSet<>(names);
        if (distinct.isEmpty()) {
            return rejected(Cause.EMPTY, "the trigger names no job");
        }
        List<Trigger> triggers = new ArrayList<>();
        List<TriggerRejection> rejections = new ArrayList<>(rejections(distinct, id));
        for (String job : distinct.stream().filter(known::contains).toList()) {
            Optional<String> refusal = known.whyRefused(job);
            if (refusal.isPresent()) {
                rejections.add(new TriggerRejection(Cause.REFUSED, Optional.of(job), id, refusal::get));
            } else {
                triggers.add(new Trigger(job, id, source));
            }
        }
        return new ParsedTriggers(triggers, rejections);
    }

    /**
     * Rejects a message because of its id. The rejection names the job if {@code value} is the name of a configured
     * job.
     */
    private ParsedTriggers rejectId(@Nullable Object value, Optional<String> id, String error) {
        Optional<String> indexer =
                value instanceof String name && known.contains(name) ? Optional.of(name) : Optional.empty();
        return ParsedTriggers.rejected(new TriggerRejection(Cause.BAD_ID, indexer, id, () -> error));
    }

    private List<TriggerRejection> rejections(Set<String> names, Optional<String> id) {
        return names.stream()
                .filter(name -> !known.contains(name))
                .limit(MAX_REJECTIONS)
                .map(name -> TriggerRejection.ofUnknownJob(name, id, () -> known.unknownJobError(name)))
                .toList();
    }

    private static String badId(Object id) {
        if (!(id instanceof String text)) {
            return "\"id\" must be text, not " + PrintableText.excerpt(id.toString());
        }
        return text.length() > Limits.TRIGGER_ID_CHARACTERS
                ? "\"id\" has %d characters; the limit is 128".formatted(text.length())
                : "\"id\" must be 1 to 128 printable ASCII characters, not \"" + PrintableText.excerpt(text) + "\"";
    }

    private static ParsedTriggers rejected(Cause cause, String error) {
        return ParsedTriggers.rejected(TriggerRejection.of(cause, error));
    }
}
