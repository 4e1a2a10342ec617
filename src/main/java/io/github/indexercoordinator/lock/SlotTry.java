package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One of the requests that a call of {@code exec --slot} makes. The ledger records the try that was granted. A call
 * makes no further try once its command has started, so a later try that finds this record knows that the grant has run
 * nothing. An earlier try knows no such thing: a stalled node may decide it long after the call has moved on.
 *
 * @param call identifies the call; empty if the caller sends no id
 * @param number grows with each try of the call
 * @param mayReplaceGrant whether the try can be granted in place of an earlier one. If not, the call fails.
 */
public record SlotTry(String call, long number, boolean mayReplaceGrant) {
    public static final SlotTry UNKNOWN = new SlotTry("", 0, false);

    /** The uptime in centiseconds with twelve random decimals, followed by the number of the try. */
    private static final Pattern IN_UPTIME = Pattern.compile("(\\d{1,12}\\.\\d{14})(\\d{0,15})");

    private static final LedgerField<Granted> FIELD = new LedgerField<>(
            "slotTry",
            granted -> JsonObject.of("call", granted.call, "try", granted.number, "startedAt", granted.startedAtMillis),
            json -> new Granted(json.getString("call"), json.getLong("try"), json.getLong("startedAt")));

    private record Granted(String call, long number, long startedAtMillis) {}

    /**
     * Reads the try from the time of the call, as the launcher sends it. It uses further decimals of that time, because
     * a node of 1.2 refuses any additional word.
     */
    public static SlotTry inUptime(String uptime) {
        Matcher parts = IN_UPTIME.matcher(uptime);
        return parts.matches()
                ? new SlotTry(parts.group(1), Long.parseLong("0" + parts.group(2)), /* mayReplaceGrant= */ true)
                : UNKNOWN;
    }

    /** Records that the ledger's last run has just been granted to this try. */
    Ledger record(Ledger granted) {
        if (call.isEmpty()) {
            return granted;
        }
        long start = granted.last().info().startedAtMillis();
        return granted.with(FIELD, granted.fence(), new Granted(call, number, start));
    }

    /** The fencing token of an earlier try's grant, if the ledger counts that grant as the job's newest run. */
    Optional<Long> unstartedGrant(Ledger ledger) {
        return ledger.get(FIELD)
                .filter(field -> field.value().call.equals(call) && field.value().number < number)
                .filter(field ->
                        field.value().startedAtMillis == RunStats.of(ledger).startedAtMillis())
                .map(LedgerField.Tagged::fence);
    }
}
