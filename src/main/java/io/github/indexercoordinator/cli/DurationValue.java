package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Durations;
import io.github.indexercoordinator.config.yaml.InvalidValueException;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a duration in the configuration's syntax, such as {@code 500ms}, {@code 30s}, {@code 5m}, {@code 2h} or
 * {@code 1d}.
 */
final class DurationValue implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        try {
            return Durations.read(text);
        } catch (InvalidValueException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }
}
