package io.github.indexercoordinator.cli;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a time such as {@code 2026-11-30T03:10:00Z}, {@code 2026-11-30 03:10:00} or {@code 03:10}. The last two are in
 * this host's time zone, and a time of day means its most recent occurrence.
 */
final class MomentValue implements ITypeConverter<Instant> {
    @Override
    public Instant convert(String text) {
        return read(text, ZonedDateTime.now(ZoneId.systemDefault()));
    }

    static Instant read(String text, ZonedDateTime now) {
        try {
            if (text.contains(" ")) { // the format that the commands print
                return LocalDateTime.parse(text.replace(' ', 'T'))
                        .atZone(now.getZone())
                        .toInstant();
            }
            return text.contains("T") ? Instant.parse(text) : last(LocalTime.parse(text), now);
        } catch (DateTimeParseException e) {
            throw new TypeConversionException(
                    "'" + text + "' is not a time such as 03:10, '2026-11-30 03:10:00' or 2026-11-30T03:10:00Z");
        }
    }

    private static Instant last(LocalTime time, ZonedDateTime now) {
        ZonedDateTime today = now.with(time);
        return (today.isAfter(now) ? today.minusDays(1) : today).toInstant();
    }
}
