package io.github.indexercoordinator.monitor.fleet.members;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Digest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * A short digest of each shared setting, which is one that should be the same on all nodes. Nodes compare these digests
 * instead of the values, which may contain secrets.
 *
 * @param byKey digests by full key, such as {@code indexers.feed.ttl}
 */
public record SettingDigests(Map<String, String> byKey) {
    private static final int DIGITS = 6;
    private static final int MAX_DECODED_BYTES = 16 << 20;
    private static final String JOBS = "indexers.";

    /** Settings that decide which locks a run takes, where, and for how long. */
    private static final Pattern LOCKING = Pattern.compile("namespace"
            + "|redis\\.(topology|uris|sentinelMaster|required)"
            + "|mysql\\.(uri|getLock|lockName|table|required)"
            + "|lock\\.(keyPrefix|ttl|heartbeat)"
            + "|magento\\.discover"
            + "|indexers\\..+\\.(group|ttl|heartbeat)");

    /**
     * How two configurations differ.
     *
     * @param keys the differing settings, starting with those that affect locking; a job that only one side has is
     *     named once
     * @param renamesJob whether each side has a job that the other lacks, and both jobs have the same command
     */
    public record Difference(List<String> keys, boolean affectsLocking, boolean renamesJob) {}

    public static SettingDigests of(Configuration configuration) {
        Map<String, String> byValue = new HashMap<>();
        Map<String, String> byKey = new TreeMap<>();
        configuration
                .settings()
                .shared()
                .forEach((key, value) -> byKey.put(key, byValue.computeIfAbsent(value, SettingDigests::digest)));
        return new SettingDigests(byKey);
    }

    private static String digest(String value) {
        return Digest.hex("SHA-256", value).substring(0, DIGITS);
    }

    public Difference compare(SettingDigests other) {
        Set<String> commonJobs = jobs();
        commonJobs.retainAll(other.jobs());
        Set<String> keys = new HashSet<>(byKey.keySet());
        keys.addAll(other.byKey.keySet());
        keys.removeIf(key -> !differs(other, key));

        // Top-level keys come first, because jobs inherit from them.
        Comparator<String> order = Comparator.<String, Boolean>comparing(key -> key.startsWith(JOBS))
                .thenComparing(Comparator.naturalOrder());
        Set<String> locking = new TreeSet<>(order);
        Set<String> harmless = new TreeSet<>(order);
        for (String key : keys) {
            if (key.startsWith(JOBS) && !commonJobs.contains(section(key))) {
                harmless.add(section(key));
            } else if (LOCKING.matcher(key).matches()) {
                locking.add(key);
            } else {
                harmless.add(key);
            }
        }
        return new Difference(
                Stream.concat(locking.stream(), harmless.stream()).toList(),
                !locking.isEmpty(),
                !Collections.disjoint(commandsExcept(commonJobs), other.commandsExcept(commonJobs)));
    }

    private Set<String> commandsExcept(Set<String> jobs) {
        return jobs().stream()
                .filter(job -> !jobs.contains(job))
                .flatMap(job -> Stream.ofNullable(byKey.get(job + ".command")))
                .collect(Collectors.toSet());
    }

    /** The jobs that the other configuration lacks, or in which it has a different value for one of these keys. */
    Set<String> jobsChangedIn(SettingDigests other, List<String> keys) {
        Set<String> kept = other.jobs();
        return jobs().stream()
                .filter(job -> !kept.contains(job) || keys.stream().anyMatch(key -> differs(other, job + "." + key)))
                .map(job -> job.substring(JOBS.length()))
                .collect(Collectors.toSet());
    }

    /** Whether this configuration has every job of the other one, and at least one more. */
    boolean extendsJobsOf(SettingDigests other) {
        Set<String> own = jobs();
        Set<String> others = other.jobs();
        return own.size() > others.size() && own.containsAll(others);
    }

    private boolean differs(SettingDigests other, String key) {
        return !Objects.equals(byKey.get(key), other.byKey.get(key));
    }

    /** The names of the configured jobs. */
    public List<String> jobNames() {
        return jobs().stream().map(section -> section.substring(JOBS.length())).toList();
    }

    private Set<String> jobs() {
        return byKey.keySet().stream()
                .filter(key -> key.startsWith(JOBS) && key.lastIndexOf('.') > JOBS.length())
                .map(SettingDigests::section)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static String section(String key) {
        return key.substring(0, key.lastIndexOf('.'));
    }

    /**
     * Encodes the digests as compressed JSON in Base64. Compression pays off because thousands of jobs can repeat the
     * same few keys and digests.
     */
    public String encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream zip = new GZIPOutputStream(bytes)) {
            zip.write(new JsonObject(new TreeMap<String, Object>(byKey))
                    .toBuffer()
                    .getBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    /** Reads the form of {@link #encode()}; empty if it is incomplete or malformed. */
    public static Optional<SettingDigests> decode(String text) {
        try (GZIPInputStream zip =
                new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)))) {
            Map<String, String> byKey = new TreeMap<>();
            new JsonObject(Buffer.buffer(zip.readNBytes(MAX_DECODED_BYTES)))
                    .forEach(entry -> byKey.put(entry.getKey(), String.valueOf(entry.getValue())));
            return Optional.of(new SettingDigests(byKey));
        } catch (IOException | IllegalArgumentException | DecodeException malformed) {
            return Optional.empty();
        }
    }
}
