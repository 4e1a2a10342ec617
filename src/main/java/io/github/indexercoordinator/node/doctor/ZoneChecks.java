package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Schedule;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRulesProvider;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares Java's time zone rules with the host's. A Java runtime has its own copy of the rules, which the host's
 * updates do not change. Blocks on one {@code date} process for each zone.
 *
 * @param zoneinfo the directory of the host's zone files
 */
public record ZoneChecks(Path zoneinfo) {
    private static final String SUBJECT = "time zone";
    private static final int DAYS_AHEAD = 366;
    private static final long TIMEOUT_SECONDS = 10;

    public static ZoneChecks ofHost(Map<String, String> environment) {
        String directory = environment.getOrDefault("TZDIR", "");
        return new ZoneChecks(
                Path.of(directory.isEmpty() ? "/usr/share/zoneinfo" : directory).toAbsolutePath());
    }

    /**
     * Warns about each schedule's zone for which Java and the host give different offsets during the next year. Zones
     * that the host lacks are ignored.
     */
    public List<Finding> of(Configuration configuration, Instant now) {
        return configuration.indexers().values().stream()
                .flatMap(job -> job.schedules().stream())
                .map(Schedule::zone)
                .distinct()
                .filter(zone -> !zone.getRules().isFixedOffset() && Files.isRegularFile(zoneinfo.resolve(zone.getId())))
                .flatMap(zone -> compare(zone, now).stream())
                .toList();
    }

    private Optional<Finding> compare(ZoneId zone, Instant now) {
        List<Instant> days = Stream.iterate(now, day -> day.plus(Duration.ofDays(1)))
                .limit(DAYS_AHEAD)
                .toList();
        try {
            List<ZoneOffset> onHost = hostOffsets(zone, days);
            return IntStream.range(0, days.size())
                    .filter(i -> !onHost.get(i).equals(zone.getRules().getOffset(days.get(i))))
                    .mapToObj(i -> difference(zone, days.get(i), onHost.get(i)))
                    .findFirst();
        } catch (IOException | DateTimeException e) {
            return Optional.of(Finding.warning(
                    SUBJECT,
                    "cannot compare " + zone + " with the host's zone data: " + e.getMessage(),
                    "install GNU date (coreutils)"));
        }
    }

    private static Finding difference(ZoneId zone, Instant day, ZoneOffset onHost) {
        return Finding.warning(
                SUBJECT,
                "on %s, %s is %s in Java (tzdata %s) but %s on this host, so its schedules may run at the wrong time"
                        .formatted(
                                LocalDate.ofInstant(day, zone),
                                zone,
                                ZoneId.ofOffset("UTC", zone.getRules().getOffset(day)),
                                ZoneRulesProvider.getVersions(zone.getId()).lastKey(),
                                ZoneId.ofOffset("UTC", onHost)),
                "update whichever is older: Java (the packages include their own) or the host's tzdata");
    }

    /** The input and the output are small enough for a pipe's buffer. */
    private List<ZoneOffset> hostOffsets(ZoneId zone, List<Instant> times) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder("date", "-f", "-", "+%z").redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear();
        builder.environment().put("TZ", ":" + zoneinfo.resolve(zone.getId()));
        Process date = builder.start();
        try {
            try (Writer input = date.outputWriter()) {
                for (Instant time : times) {
                    input.write("@" + time.getEpochSecond() + "\n");
                }
            }
            if (!date.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("date did not finish within " + TIMEOUT_SECONDS + " s");
            }
            List<ZoneOffset> offsets =
                    date.inputReader().lines().map(ZoneOffset::of).toList();
            if (offsets.size() != times.size()) {
                throw new IOException("date -f failed with exit code " + date.exitValue());
            }
            return offsets;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            date.destroyForcibly();
        }
    }
}
