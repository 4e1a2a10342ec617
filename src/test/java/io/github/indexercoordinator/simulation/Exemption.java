package io.github.indexercoordinator.simulation;

import java.util.Locale;

/**
 * The violations that the manual allows. A checker may use one only after it has found the lost write or the fault that
 * explains the violation at hand. {@code ExemptionTest} checks that each quotation is still in the manual.
 */
public enum Exemption {
    LOCK_LOST_WITH_DATA(4, "guarantees", "Redis can lose a lock"),
    LOCK_LOST_IN_CLOCK_JUMP(6, "guarantees", "clock jumps forward"),
    LOCK_LOST_IN_UNNOTICED_RESTART(1, "redis", "A process then waits only after a restart that it has seen itself"),
    SMALLER_FENCE_AFTER_DATA_LOSS(0.5, "guarantees", "can get a smaller fencing token than the lost run"),
    NEW_JOB_BESIDE_GROUP_ALL(0.5, "settings", "A node that has not reloaded yet can still start its `all` job"),

    REPEAT_AFTER_DATA_LOSS(4, "jobs", "If Redis restarts empty or returns to an older state, a trigger can run again"),
    REPEAT_OF_UNSTORED_RESULT(8, "guarantees", "counts as interrupted if its node cannot store the result"),
    WAITING_SLOT_AFTER_DATA_LOSS(0.5, "jobs", "a waiting slot or call can repeat a finished run"),
    RELEASED_EVENT_LOST(2, "events", "The event can be missing after Redis has lost data"),
    EVENT_SENT_TWICE(5, "events", "After a lost reply or an outage, an event can arrive twice"),

    TRIGGER_MERGED_WITH_STARTING_RUN(4, "guarantees", "a different message that arrives within those 60 ms"),
    TRIGGER_DATED_BY_SLOWER_CLOCK(0.1, "guarantees", "can count as served by a run that started just before it"),
    TRIGGER_BEFORE_RELEASE(15, "guarantees", "a trigger is dropped until the job's run has released its lock"),
    TRIGGER_DURING_MISSED_CANCELLATION(
            1, "guarantees", "the stores that the node reaches have missed the cancellation"),
    STATE_FORGOTTEN_BY_ALL(5, "guarantees", "A store loses data that no running node knows"),
    CALL_SKIPPED_AFTER_LOST_RELEASE(0.5, "guarantees", "a finished run whose release was lost"),

    CRASH_BEFORE_THE_COMMAND(0.5, "jobs", "its node died between taking the lock and starting the command"),
    PROBLEM_MISSING_AFTER_DATA_LOSS(1, "guarantees", "started node can withdraw a problem early"),
    FALSE_PROBLEM_AFTER_DATA_LOSS(1, "guarantees", "briefly report a false `interrupted`, `exec-failed` or `overdue`"),
    MISSED_RUN_UNREPORTED_IN_OUTAGE(1, "guarantees", "`missed-run` problem can be missing"),
    EXEC_RESULT_ONLY_FOR_CALLER(1, "guarantees", "An `exec` ends during a long outage"),
    RESULT_STORED_AFTER_REPORT(1, "guarantees", "It is withdrawn or confirmed"),
    CHANGE_IN_UNREACHABLE_STORE(4, "guarantees", "It can miss a pause, cancellation, silence, clean stop"),
    RESULT_REPLACED_BY_CANCEL(0.5, "guarantees", "`cancel` can replace a result that only the missing store has"),
    CHANGE_IN_MINORITY(2, "commands", "exit 69 unless a majority has stored the change");

    /** The page in {@code docs/reference}, without its extension. */
    final String page;

    final String quotation;

    /** The share of a fleet's schedules that may use this exemption. */
    final double ceilingPercent;

    Exemption(double ceilingPercent, String page, String quotation) {
        this.ceilingPercent = ceilingPercent;
        this.page = page;
        this.quotation = quotation;
    }

    String label() {
        return "exempt: " + name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** Allows three standard deviations, so that a short search does not fail by chance. */
    boolean isTooFrequent(long uses, long schedules) {
        double ceiling = schedules * ceilingPercent / 100;
        return uses > ceiling + 3 * Math.sqrt(ceiling) + 1;
    }
}
