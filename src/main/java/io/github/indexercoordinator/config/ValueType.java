package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.yaml.Given;
import io.github.indexercoordinator.config.yaml.UnfitException;
import io.github.indexercoordinator.config.yaml.YamlValues.ScalarReading;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What a key may hold.
 *
 * @param form how an environment variable writes it
 * @param reading makes the value of what was given
 * @param shown how a message shows a value; must not show secrets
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

    /** Makes a value of what was given. */
    @FunctionalInterface
    interface Reading<T> {
        T read(Given given) throws UnfitException;
    }

    T read(Given given) throws UnfitException {
        return reading.read(given);
    }

    String show(T value) {
        return shown.apply(value);
    }

    /** This type, but only values for which {@code holds}; the requirement completes "must …". */
    ValueType<T> where(Predicate<T> holds, String requirement) {
        return new ValueType<>(
                form,
                given -> {
                    T value = read(given);
                    if (!holds.test(value)) {
                        throw new UnfitException("must " + requirement + ", not " + Types.shorten(show(value)));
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
