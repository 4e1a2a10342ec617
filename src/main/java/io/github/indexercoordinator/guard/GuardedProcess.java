package io.github.indexercoordinator.guard;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Set;

/**
 * A running command, whose guard kills it before its lease expires even if this JVM fails. Methods do not block, and
 * have no effect after the command has ended. They may be called from any thread, unless the implementation states
 * otherwise.
 */
public interface GuardedProcess {
    /**
     * Moves the deadlines after a renewal of the lease.
     *
     * @param term the new deadlines
     */
    void extend(GuardTerm term);

    /**
     * Sends TERM now. KILL follows after {@code killGrace}, or shortly before the latest {@link GuardTerm#killBy} if
     * that is earlier.
     */
    void stop();

    /**
     * Sends a signal to the command's process group.
     *
     * @param name the signal, such as {@code INT}
     */
    void signal(String name);

    /**
     * Finds the TCP connections of the run's processes.
     *
     * @return completes on a thread that may block; empty if the connections are not visible
     */
    default Future<Set<TcpConnection>> connections() {
        return Future.succeededFuture(Set.of());
    }

    /**
     * {@return completes, on any thread, shortly before the guard kills child processes that have outlived the command}
     */
    default Future<Void> aboutToKillChildren() {
        return Promise.<Void>promise().future();
    }

    /**
     * After {@link #aboutToKillChildren}, lets the guard kill the child processes now. Without this call, the guard
     * waits two seconds.
     */
    default void killChildren() {}

    /**
     * Reports the end of the run.
     *
     * @return completes when all of its processes have exited. Fails with a {@link CommandStartException} if nothing
     *     was started. After any other failure, the exit is unconfirmed and the lease must be left to expire.
     */
    Future<Ending> ended();

    /**
     * How a command ended.
     *
     * @param exitCode the command's exit code; 128 + n after signal n
     * @param byItself false if the guard or the node stopped it
     * @param killedChildren whether child processes outlived it and were killed
     * @param outputCut whether its output was not read to the end
     * @param killedPrograms the names of the killed child processes, as far as they are known
     */
    record Ending(
            int exitCode, boolean byItself, boolean killedChildren, boolean outputCut, List<String> killedPrograms) {
        private static final int MAX_PROGRAMS = 8;
        private static final int LONGEST_NAME = 15;

        /**
         * Limits the programs' names to a few short, plain words, because a process can give itself any name.
         *
         * @param exitCode the command's exit code; 128 + n after signal n
         * @param byItself false if the guard or the node stopped it
         * @param killedChildren whether child processes outlived it and were killed
         * @param outputCut whether its output was not read to the end
         * @param killedPrograms the names of the killed child processes, as far as they are known
         */
        public Ending {
            killedPrograms = killedPrograms.stream()
                    .map(name -> name.replaceAll("[^A-Za-z0-9._+-]", "_"))
                    .map(name -> name.substring(0, Math.min(name.length(), LONGEST_NAME)))
                    .limit(MAX_PROGRAMS)
                    .toList();
        }

        /**
         * An ending that names no killed programs.
         *
         * @param exitCode the command's exit code; 128 + n after signal n
         * @param byItself false if the guard or the node stopped it
         * @param killedChildren whether child processes outlived it and were killed
         * @param outputCut whether its output was not read to the end
         */
        public Ending(int exitCode, boolean byItself, boolean killedChildren, boolean outputCut) {
            this(exitCode, byItself, killedChildren, outputCut, List.of());
        }

        /**
         * An ending whose output is complete.
         *
         * @param exitCode the command's exit code; 128 + n after signal n
         * @param byItself false if the guard or the node stopped it
         * @param killedChildren whether child processes outlived it and were killed
         */
        public Ending(int exitCode, boolean byItself, boolean killedChildren) {
            this(exitCode, byItself, killedChildren, /* outputCut= */ false);
        }

        /**
         * An ending whose output is complete, and that left no child processes.
         *
         * @param exitCode the command's exit code; 128 + n after signal n
         * @param byItself false if the guard or the node stopped it
         */
        public Ending(int exitCode, boolean byItself) {
            this(exitCode, byItself, false);
        }

        /**
         * Parses the guard's {@code empty} or {@code exited} line, which continues with
         * {@code CODE [ended] [children]}.
         */
        static Ending read(String[] words) {
            List<String> flags = List.of(words);
            return new Ending(Integer.parseInt(words[1]), !flags.contains("ended"), flags.contains("children"));
        }

        /**
         * Names the killed programs.
         *
         * @param names the names of the killed child processes
         * @return a copy with these names
         */
        public Ending withKilledPrograms(List<String> names) {
            return new Ending(exitCode, byItself, killedChildren, outputCut, names);
        }

        /** {@return the warning for the user if {@link #killedChildren} is true} */
        public String killedChildrenWarning() {
            return "killed child processes that outlived the command"
                    + (killedPrograms.isEmpty() ? "" : " (" + String.join(", ", killedPrograms) + ")")
                    + (byItself ? "; make the command wait for them, or raise waitForChildren" : "");
        }
    }
}
