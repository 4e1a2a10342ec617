package io.github.indexercoordinator.monitor.fleet;

import java.time.Duration;
import java.util.List;

/**
 * The delays that decide when a problem causes a message. The rules define when a problem exists, and the transports
 * have their own timeouts.
 *
 * <table>
 *   <caption>When a message is sent</caption>
 *   <tr><th>Situation<th>Delay<th>Applied by
 *   <tr><td>A problem appears<td>{@link #BATCH_WINDOW}<td>{@code Incident}
 *   <tr><td>A similar mail was just sent<td>{@link #GROUPING}<td>{@code Grouping}
 *   <tr><td>A problem ends<td>{@link #RESOLVE_DELAYS}, {@link #FLAP_MEMORY}<td>{@code Incident}
 *   <tr><td>Its severity drops and rises<td>{@link #SEVERITY_MEMORY}<td>{@code Incident}
 *   <tr><td>A probe fails<td>{@link #OUTAGE_CONFIRMATION}<td>{@code StoreDownRule}
 *   <tr><td>A store is down<td>{@link #LASTING_OUTAGE}, {@link #JOINT_OUTAGE}<td>{@code OutageDelay}
 *   <tr><td>Short outages recur<td>{@link #SERIES_COUNT}, {@link #SERIES_WINDOW}<td>{@code OutageDelay}
 *   <tr><td>They keep jobs from starting<td>{@link #STOPPAGE}, {@link #STOPPAGE_GAP}<td>{@code StoreDownRule},
 *       {@code StoppageTracker}
 *   <tr><td>Runs wait for MySQL<td>{@link #CRITICAL_MYSQL_WAIT}<td>{@code StoreDownRule}
 *   <tr><td>A node starts without a store<td>{@link #OUTAGE_AT_START}<td>{@code OutageDelay}
 *   <tr><td>That store is starting too<td>{@link #STARTING_STORE}, {@link #BOOT}<td>{@code StoreProbe}
 *   <tr><td>A trigger was dropped<td>{@link #MISSED_RUN}<td>{@code MissedRunRule}
 *   <tr><td>An outage made a job late<td>{@link #OVERDUE_AFTER_OUTAGE}, {@link #NOTIFIED_OUTAGE}
 *       <td>{@code OverdueRule}, {@code SelfReport}
 *   <tr><td>No sender can be elected<td>{@link #FOLLOWER_WAIT}<td>{@code LocalOutages}
 *   <tr><td>The stores return<td>{@link #SENDER_RETURN_TIME}, {@link #TAKEOVER_WAIT}<td>{@code LocalOutages}
 *   <tr><td>The sender dies<td>{@link #SENDER_TTL}<td>{@code SenderElection}
 *   <tr><td>A delivery fails<td>{@link #FIRST_RETRY_DELAY}, {@link #MAX_RETRY_DELAY}, {@link #SENT_AFTER_END}
 *       <td>{@code Incident}
 *   <tr><td>It fails again<td>{@link #OFFER_TIME}, {@link #REST_AFTER_FAILURE}<td>{@code TargetNotifier}
 *   <tr><td>A target keeps failing<td>{@link #DELIVERY_FAULT}<td>{@code DeliveryFaults}
 *   <tr><td>Configurations differ<td>{@link #ROLLOUT}<td>{@code ConfigMismatchRule}, {@code ReloadProblems}
 * </table>
 */
public final class AlertDelays {
    /** Problems that appear within this time are sent together. */
    public static final Duration BATCH_WINDOW = Duration.ofSeconds(2);

    /** How long a mail or chat message holds further ones with the same status, kind and severity. */
    public static final Duration GROUPING = Duration.ofMinutes(1);

    /**
     * How long a problem that has not flapped must be absent to count as resolved. It is longer than {@link
     * #BATCH_WINDOW}, so a search for the messages that are due within this time also finds pending "opened" messages.
     */
    public static final Duration SETTLING_TIME = Duration.ofSeconds(5);

    /** How long a problem must be absent to count as resolved, by the number of flaps. */
    public static final List<Duration> RESOLVE_DELAYS =
            List.of(SETTLING_TIME, Duration.ofMinutes(1), Duration.ofMinutes(30));

    /** A problem flaps if it returns within this time of its "resolved". */
    public static final Duration FLAP_MEMORY = Duration.ofHours(1);

    /**
     * How long after the last message a drop in severity is ignored, so that a severity that keeps changing is
     * announced at most this often.
     */
    public static final Duration SEVERITY_MEMORY = Duration.ofMinutes(30);

    /** One slow reply or a reconnect is not an outage, so a probe after this time must fail too. */
    public static final Duration OUTAGE_CONFIRMATION = Duration.ofSeconds(2);

    /** How long an outage must last to be notified. Running jobs and waiting schedule slots survive a shorter one. */
    public static final Duration LASTING_OUTAGE = Duration.ofSeconds(30);

    /**
     * The longest time, from an outage's start, for which its message waits for another store's outage, so that one
     * message names both.
     */
    public static final Duration JOINT_OUTAGE = LASTING_OUTAGE.plusSeconds(10);

    /** This many short outages within {@link #SERIES_WINDOW} are notified, once in that time. */
    public static final int SERIES_COUNT = 3;

    public static final Duration SERIES_WINDOW = Duration.ofMinutes(10);

    /**
     * How long repeated outages and restarts must keep jobs from starting to be listed. Together with {@link
     * #LASTING_OUTAGE} and one probe interval, it must stay below three minutes.
     */
    public static final Duration STOPPAGE = Duration.ofSeconds(140);

    /** How much longer than a lease heartbeat the stores must work for a stoppage to end. */
    public static final Duration STOPPAGE_GAP = Duration.ofSeconds(10);

    /** How long runs may wait for MySQL before that is critical. A backup can lock the tables for many minutes. */
    public static final Duration CRITICAL_MYSQL_WAIT = Duration.ofHours(1);

    /**
     * Replaces {@link #LASTING_OUTAGE} on a node that has never had a quorum of stores. Together with the node's own
     * start, it must stay below a minute.
     */
    public static final Duration OUTAGE_AT_START = Duration.ofSeconds(40);

    /** How long a new node waits for a store that is probably starting too. */
    public static final Duration STARTING_STORE = Duration.ofSeconds(100);

    /** A node that starts within this time of its host's boot assumes that the stores are starting too. */
    public static final Duration BOOT = Duration.ofMinutes(2);

    /** Most jobs are triggered again within this time of a pause or an outage, which makes up for a dropped trigger. */
    public static final Duration MISSED_RUN = Duration.ofMinutes(15);

    /** After an outage, a job is not overdue until its next regular trigger could start it, but at most this long. */
    public static final Duration OVERDUE_AFTER_OUTAGE = Duration.ofMinutes(15);

    /** An outage of this length has certainly been notified, so it excuses a late job again. */
    public static final Duration NOTIFIED_OUTAGE = Duration.ofMinutes(1);

    /**
     * How long a follower waits for the last sender to report an outage. An outage of up to 90 s is thus reported by
     * only one node, and a longer one can still be detected and delivered within two minutes.
     */
    public static final Duration FOLLOWER_WAIT = Duration.ofSeconds(100);

    /** The time allowed for the last sender to reconnect and reclaim its role, which expired during the outage. */
    public static final Duration SENDER_RETURN_TIME = Duration.ofSeconds(15);

    /**
     * How long after the quorum returns a follower concludes that no sender will report an outage. Includes time for an
     * election, in case the last sender does not return.
     */
    public static final Duration TAKEOVER_WAIT = SENDER_RETURN_TIME.plusSeconds(10);

    /** How long a sender keeps its role without renewing it. */
    public static final Duration SENDER_TTL = Duration.ofSeconds(30);

    /** The delay after a failed delivery. It doubles up to {@link #MAX_RETRY_DELAY}. */
    public static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(5);

    public static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(2);

    /** How long after its end a problem is still sent to a target that has not received it. */
    public static final Duration SENT_AFTER_END = Duration.ofHours(24);

    /** The minimum time for which the sender's role stays on offer. Every other node holds an election within it. */
    public static final Duration OFFER_TIME = Duration.ofSeconds(10);

    /** After a failed delivery, a node does not accept an offered role for this long. */
    public static final Duration REST_AFTER_FAILURE = Duration.ofMinutes(2);

    /** How long a delivery fault must last to be notified. A shorter outage of a target only delays its messages. */
    public static final Duration DELIVERY_FAULT = Duration.ofSeconds(45);

    /** Configurations are expected to differ for this long during a rolling reload or restart. */
    public static final Duration ROLLOUT = Duration.ofMinutes(10);

    private AlertDelays() {}
}
