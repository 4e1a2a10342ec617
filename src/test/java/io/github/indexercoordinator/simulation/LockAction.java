package io.github.indexercoordinator.simulation;

/** The steps of the lock simulation. */
enum LockAction implements Step.Action {
    /** The id can be {@code none}, and the node {@code all}. An id that was used before repeats that trigger. */
    TRIGGER("trigger <job> with id <id> on <node>"),
    EXEC("<node> runs exec <job>"),
    EXEC_AND_RESTART("<node> runs exec <job>, dies <time> after its start, and starts again after <time>"),
    PAUSE("<node> pauses <job> for 3s"),
    REVOKE("<node> revokes the lock of <job>"),
    SCRIPT("a script takes the Redis lock <lock> for <time>"),
    LONG_RUNS("from now on, commands on <node> take <time>"),
    SNAPSHOT("every store saves a snapshot"),

    KILL("<node> dies, and starts again after <time>"),
    DRAIN("<node> restarts, and first gives its runs <time>"),
    FREEZE("<node> freezes for <time>"),
    FREEZE_AT_REQUEST("<node> freezes for <time> after its next request"),
    FREEZE_AT_LOCK_WRITE("<node> freezes for <time> after its next lock write"),

    CUT("<node> cannot reach <store> for <time>"),
    ISOLATE("<node> reaches no store for <time>"),
    LOSSES("<node> loses <number>% of its messages with <store> for <time>"),
    DELAYS("<node> has delays of up to <time> to <store> for <time>"),
    LATE_LOCK_WRITE("the next lock write of <node> to <store> arrives <time> late"),
    LATE_CLEARS("the lapses that <node> clears arrive <time> late, for <time>"),

    OUTAGE("<store> is down for <time>"),
    HANG("<store> hangs for <time>"),
    DISCONNECT("<store> drops its subscribers"),
    READ_ONLY("<store> is read-only for <time>"),
    /** The data is {@link #EVERYTHING} or {@link #NEWER_WRITES}, as in {@link #FLUSH}. */
    LOSSY_RESTART("<store> is down for <time> and loses <words>"),
    FLUSH("<store> keeps running but loses <words>"),
    SET_CLOCK("the clock of <store> jumps by <time>");

    static final String EVERYTHING = "everything";
    static final String NEWER_WRITES = "all writes since its snapshot";
    static final String NO_ID = "none";
    static final String ALL_NODES = "all";

    private final String sentence;

    LockAction(String sentence) {
        this.sentence = sentence;
    }

    @Override
    public String sentence() {
        return sentence;
    }
}
