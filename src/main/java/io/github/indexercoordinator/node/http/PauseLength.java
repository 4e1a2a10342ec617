package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Durations;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.lock.Pause;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads the length of a pause. A length under a wrong field name is refused, because the default length could end the
 * pause too early.
 */
final class PauseLength {
    private static final String UNIT = "(ms|millis|(milli)?seconds|secs?|minutes|mins?|hours|hrs|days|weeks)";

    /** Other unknown fields are ignored, so that clients of later versions keep working. */
    private static final Pattern LENGTH_NAME = Pattern.compile("(?i)(paused?|valid)?("
            + "(for|duration|length|period|ttl|timeout|until|till|deadline|ends?|expir(es?|y|ation)"
            + "|resume(at|in|after))(at|in|after|time|date)?" + UNIT + "?|(time)?" + UNIT + ")");

    private static final Pattern DURATION = Pattern.compile("\\d+ ?[smhdw]\\w*");

    private PauseLength() {}

    /** Returns the requested length, or the default. The body takes precedence over the query. */
    static Duration of(RoutingContext request, JsonObject body) throws InvalidValueException {
        if (body.getValue("forMs") != null) {
            return Duration.ofMillis(body.getLong("forMs"));
        }
        if (body.getValue("for") != null) {
            return Durations.read(body.getString("for"));
        }
        List<String> inQuery = request.queryParam("for");
        if (!inQuery.isEmpty()) {
            return Durations.read(inQuery.get(0));
        }
        body.forEach(PauseLength::refuseLength);
        request.queryParams().entries().forEach(PauseLength::refuseLength);
        request.request().formAttributes().entries().forEach(PauseLength::refuseLength);
        return Pause.DEFAULT_LENGTH;
    }

    private static void refuseLength(Map.Entry<String, ?> field) {
        Object value = field.getValue();
        if (value != null && meansLength(field.getKey(), value.toString())) {
            throw new HttpException(
                    400,
                    "\"%s\" does not set the pause's length. Send the JSON body {\"for\": \"8h\"}, or add ?for=8h."
                            .formatted(PrintableText.excerpt(field.getKey())));
        }
    }

    private static boolean meansLength(String name, String value) {
        if (name.equalsIgnoreCase("time")) {
            // A field named "time" could also hold a timestamp, so only a duration counts.
            return DURATION.matcher(value).matches();
        }
        return LENGTH_NAME.matcher(name.replaceAll("[-_ ]", "")).matches();
    }
}
