package io.github.indexercoordinator.config;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.config.yaml.Place;
import io.github.indexercoordinator.config.yaml.RawValue;
import io.github.indexercoordinator.config.yaml.YamlParser;
import io.github.indexercoordinator.config.yaml.YamlValues;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Overrides the file's values with environment variables. */
final class EnvironmentSource {
    private final Document document;
    private final Faults faults;

    EnvironmentSource(Document document, Faults faults) {
        this.document = document;
        this.faults = faults;
    }

    /** Applies the variables in {@code targets} that are set in the environment. See {@link Variables#known}. */
    void read(Map<String, List<Variables.Target>> targets, Map<String, String> environment) {
        targets.forEach((name, candidates) -> {
            String text = environment.get(name);
            if (text != null && !Variables.isForeign(name, text)) {
                overlay(name, text, candidates);
            }
        });
    }

    private void overlay(String name, String text, List<Variables.Target> candidates) {
        Variables.Target target = candidates.get(0);
        Place place = Place.variable(name);
        if (candidates.size() > 1) {
            faults.add(
                    place,
                    target.path(),
                    "this variable also matches " + candidates.get(1).path() + "; set both keys in the file");
            return;
        }
        try {
            document.values()
                    .put(target.path(), given(place, text, target.key().type().form()));
        } catch (InvalidValueException e) {
            faults.add(place, target.path(), String.valueOf(e.getMessage()));
        }
    }

    private static RawValue given(Place place, String text, ValueType.Form form) throws InvalidValueException {
        return switch (form) {
            case SCALAR -> new RawValue.Scalar(place, text);
            case COMMA_SEPARATED -> new RawValue.Items(place, words(text));
            case JSON_LIST -> new RawValue.Items(place, list(text));
            case JSON_MAP -> new RawValue.Entries(place, map(text));
            case JSON_TREE -> new YamlValues(place, value -> value, Types::quote).tree(YamlParser.parse(text, place));
        };
    }

    private static List<String> words(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .filter(it -> !it.isEmpty())
                .toList();
    }

    private static List<String> list(String text) throws InvalidValueException {
        try {
            return new JsonArray(text).stream().map(EnvironmentSource::textOf).toList();
        } catch (DecodeException | ClassCastException | NullPointerException e) {
            throw new InvalidValueException(
                    "must be a JSON array of strings, such as [\"bin/magento\", \"--version\"]");
        }
    }

    private static Map<String, String> map(String text) throws InvalidValueException {
        try {
            Map<String, String> entries = new LinkedHashMap<>();
            new JsonObject(text).forEach(entry -> entries.put(entry.getKey(), textOf(entry.getValue())));
            return entries;
        } catch (DecodeException | ClassCastException | NullPointerException e) {
            throw new InvalidValueException("must be a JSON object of strings, such as {\"NAME\": \"value\"}");
        }
    }

    /** Converts a JSON string, number or boolean to text. Throws for null, an array or an object. */
    private static String textOf(Object value) {
        return value instanceof Number || value instanceof Boolean ? value.toString() : (String) requireNonNull(value);
    }
}
