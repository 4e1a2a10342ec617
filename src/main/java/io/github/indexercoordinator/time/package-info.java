/**
 * Clocks and timers, as interfaces that unit tests and simulation tests replace. Start with {@link BootClock}, the
 * clock of lease deadlines: it never jumps, and it counts the time that a host was suspended. {@link Timers} schedules
 * one-shot actions, and {@link RepeatingTimer} repeats one. This layer uses no other.
 */
@NullMarked
package io.github.indexercoordinator.time;

import org.jspecify.annotations.NullMarked;
