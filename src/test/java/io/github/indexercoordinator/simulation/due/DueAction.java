package io.github.indexercoordinator.simulation.due;

import io.github.indexercoordinator.simulation.Step;

/** The steps of the simulation of due runs. Those up to {@link #LONG} describe the fleet, and their time is ignored. */
public enum DueAction implements Step.Action {
    JOB("job <job> has the settings {<words>}"),
    MYSQL_ALONE("the only store is MySQL"),
    THIRD_NODE("there is a third node"),
    ONE_RUN_PER_NODE("maxRuns is 1"),
    HEALTHY("at most an optional MySQL fails, so no run may be missing and no other problem appear"),
    LONG("a trigger that a pause drops must also be notified"),

    /** The id can be {@link #NO_ID}, and the node {@link #ALL_NODES}. If the node is down, another one is used. */
    TRIGGER("trigger <job> with id <id> on <node>"),
    CRONTAB_ENDS("the crontab line of <job> stops firing"),
    /** The result is {@code succeeds} or {@code fails}. */
    SLOT_CALL("<node> calls exec --slot <job> and waits up to <time>; the command <result> after <time>"),
    KILLED_SLOT_CALL("<node> calls exec --slot <job>, which is killed after <time>; the command needs <time>"),
    /** The locks are {@code --all}, a group's lock, or jobs with commas. The words are an {@link Operator.Script}. */
    EXEC("<node> runs exec <locks> and waits up to <time>; after <time>, <words>"),
    PAUSE("pause <jobs> for <time>"),
    PAUSE_AND_RESUME("pause <jobs>, and resume after <time>"),
    RESUME("resume <job>"),
    SILENCE("set a silence for <time>"),
    REVOKE("release <job> --force"),
    CANCEL("cancel <job>"),
    RELOAD("reload with a new job"),

    ROLLING_RESTART("the nodes restart one after the other"),
    STOP("<node> stops, and starts again after <time>"),
    CRASH("<node> crashes, and starts again after <time>"),

    SNAPSHOT("every store saves a snapshot"),
    OUTAGE("<store> is down for <time>"),
    READ_ONLY("<store> refuses writes for <time>"),
    BACKUP_LOCK("<store> has a backup lock for <time>"),
    FLUSH("<store> is flushed"),
    EMPTY_RESTART("<store> is down for <time>, and returns empty"),
    SNAPSHOT_RESTART("<store> is down for <time>, and returns with its snapshot"),
    /** The words are a {@link StoreFaults.Recovery}. */
    RECURRING_OUTAGE("every <time> for <time>, <store> is down for <time> and <words>"),
    CUT("<node> cannot reach <store> for <time>"),
    FAILOVER("web1 is cut off until the store fails over to its snapshot after <time>; the others follow after <time>");

    static final String NO_ID = "none";
    static final String ALL_NODES = "all";
    static final String ALL_LOCKS = "--all";

    private final String sentence;

    DueAction(String sentence) {
        this.sentence = sentence;
    }

    @Override
    public String sentence() {
        return sentence;
    }
}
