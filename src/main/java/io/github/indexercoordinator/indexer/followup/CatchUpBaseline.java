package io.github.indexercoordinator.indexer.followup;

import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LedgerField;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.lock.TriggerRequest;
import io.vertx.core.json.JsonObject;
import java.time.Instant;

/**
 * The ledger field that records since when a job's schedule has been in force. Slots before that time are never caught
 * up, so that changing the schedule or resuming the job does not start a run.
 *
 * @param schedule a hash of the expression and its time zone; empty if catch-up is off
 * @param pauseNumber the sequence number of the job's last pause or resume when the baseline was recorded
 */
record CatchUpBaseline(String schedule, long pauseNumber, Instant since) {
    static final CatchUpBaseline OFF = new CatchUpBaseline("", 0, Instant.EPOCH);
    static final LedgerField<CatchUpBaseline> FIELD =
            new LedgerField<>("catchUp", CatchUpBaseline::toJson, CatchUpBaseline::fromJson);

    static CatchUpBaseline in(Ledger ledger) {
        return ledger.get(FIELD).map(LedgerField.Tagged::value).orElse(OFF);
    }

    /**
     * Returns this baseline if it still applies. If the schedule has changed, returns one that starts now. If the job
     * was resumed, returns one that starts at the resume.
     */
    CatchUpBaseline updatedFor(Timetable current, Pause pause, Instant now) {
        String hash =
                TriggerRequest.key(current.expression() + " " + current.zone().normalized());
        if (!hash.equals(schedule)) {
            return new CatchUpBaseline(hash, pause.number(), now);
        }
        if (pause.untilMicros() != 0 || pause.number() <= pauseNumber) {
            return this;
        }
        // Version 0.1 does not record when it resumed a job, so any slot before now may have fallen into the pause.
        Instant resumed = pause.sinceMillis() == 0 ? now : Instant.ofEpochMilli(pause.sinceMillis());
        return new CatchUpBaseline(hash, pause.number(), resumed.isAfter(since) ? resumed : since);
    }

    private JsonObject toJson() {
        return JsonObject.of("schedule", schedule, "pause", pauseNumber, "since", since.toEpochMilli());
    }

    private static CatchUpBaseline fromJson(JsonObject json) {
        return new CatchUpBaseline(
                json.getString("schedule", ""), json.getLong("pause"), Instant.ofEpochMilli(json.getLong("since")));
    }
}
