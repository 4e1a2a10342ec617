package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import io.github.indexercoordinator.config.yaml.RawValue;
import io.github.indexercoordinator.config.yaml.YamlValues.ScalarReading;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The type of a key's value: how it is parsed, validated and displayed.
 *
 * @param form how the value is written in an environment variable
 * @param reading converts the raw value
 * @param shown formats a value for messages; must not show secrets
 */
record ValueType<T>(Form form, Reading<T> reading, Function<T, String> shown) {
    /** How a value is written in an environment variable. */
    enum Form {
        SCALAR,
        COMMA_SEPARATED,
        JSON_LIST,
        JSON_MAP,
        JSON_TREE
    }

    /** Converts a raw value to its type. */
    @FunctionalInterface
    interface Reading<T> {
        T read(RawValue given) throws InvalidValueException;
    }

    T read(RawValue given) throws InvalidValueException {
        return reading.read(given);
    }

    String show(T value) {
        return shown.apply(value);
    }

    /**
     * Restricts this type to the values that satisfy {@code holds}. The requirement completes the error message "must
     * …".
     */
    ValueType<T> where(Predicate<T> holds, String requirement) {
        return new ValueType<>(
                form,
                given -> {
                    T value = read(given);
                    if (!holds.test(value)) {
                        throw new InvalidValueException("must " + requirement + ", not " + Types.shorten(show(value)));
                    }
                    return value;
                },
                shown);
    }

    static <T> ValueType<T> scalar(ScalarReading<T> reading, Function<T, String> shown) {
        return new ValueType<>(
                Form.SCALAR, given -> reading.read(Types.single(given).text().strip()), shown);
    }
}
