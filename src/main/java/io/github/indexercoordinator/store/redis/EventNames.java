package io.github.indexercoordinator.store.redis;

import io.github.indexercoordinator.event.CoordinatorEvent;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.regex.Pattern;

/**
 * The names of the Redis channels and keys for events, including the namespace.
 *
 * @param channelPrefix the prefix of all event channels
 * @param stream the stream that holds the history of runs
 * @param tag marks a message as this fleet's
 */
public record EventNames(String channelPrefix, String stream, DatabaseTag tag) {
    private static final Pattern GLOB = Pattern.compile("[*?\\[\\]\\\\]");

    /**
     * The channel for an event, such as {@code indexer:events:released:catalog}, or {@code indexer:events:store-down}
     * for an event without a job.
     */
    public String channel(CoordinatorEvent event) {
        String channel = channelPrefix + ":" + event.name();
        return event.indexer().map(job -> channel + ":" + job).orElse(channel);
    }

    /** Matches all event channels. An ACL rule such as {@code &indexer:events:*} permits only this exact pattern. */
    public String channelPattern() {
        return GLOB.matcher(channelPrefix).replaceAll("\\\\$0") + ":*";
    }

    /** The stream of skipped and rejected triggers. It is separate, so that they do not displace runs. */
    public String skips() {
        return stream + ":skips";
    }

    /** The stream for the events of named socket locks. It is separate, so that they do not displace runs. */
    public String locks() {
        return stream + ":locks";
    }

    /** The stream with the output of a job's failed runs. */
    public String outputs(String job) {
        return stream + ":outputs:" + job;
    }

    /** The sorted set with a job's last results; see {@link JobRecordEntry}. */
    public String results(String job) {
        return results(stream, job);
    }

    static String results(String stream, String job) {
        return stream + ":results:" + job;
    }

    /** The sorted set with the last runs of a job that a pause has dropped. */
    public String droppedRuns(String job) {
        return stream + ":dropped:" + job;
    }

    /** The channel for requests to nodes. It matches {@link #channelPattern}, but its messages are not events. */
    public String requests() {
        return channelPrefix + ":output";
    }

    /** Where a node writes its response to a request. */
    public String response(String requestId) {
        return stream + ":answers:" + requestId;
    }

    /** The hash that records whether the history may have lost events. */
    public String completeness() {
        return stream + ":completeness";
    }

    /**
     * The hash that counts the skips in the UTC hour of {@code at}, such as
     * {@code indexer:history:skips:2026-11-30T16Z}.
     */
    public String skipCounts(Instant at) {
        String hour = at.truncatedTo(ChronoUnit.HOURS).toString().substring(0, "2026-11-30T16".length());
        return skips() + ":" + hour + "Z";
    }
}
