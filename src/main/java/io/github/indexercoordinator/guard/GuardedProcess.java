package io.github.indexercoordinator.guard;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Set;

/**
 * A running command and the guard that ends it before its lease ends, whatever happens to this JVM. Methods may be called from
 * any thread and return at once; they are harmless after the end.
 */
public interface GuardedProcess {
    /** Moves the end: after each renewal. */
    void extend(GuardTerm term);

    /** Ends the command now: TERM, grace, KILL, at the latest at the last term's {@code killBy}. */
    void stop();

    /** Passes a signal on to the command's group, {@code INT}. */
    void signal(String name);

    /**
     * The TCP connections that the run's processes have at this moment. Found, and completed, on a thread that may block; none where
     * they cannot be seen.
     */
    default Future<Set<TcpConnection>> connections() {
        return Future.succeededFuture(Set.of());
    }

    /** Completes, on any thread, shortly before the guard kills child processes that have outlived the command. */
    default Future<Void> aboutToKillChildren() {
        return Promise.<Void>promise().future();
    }

    /** Lets the guard kill those child processes now. Without this call, it does so after two seconds. */
    default void killChildren() {}

    /**
     * Completes once nothing of the run is alive, and only then. Fails with {@link UnprovenEndException} when that could not be
     * shown: the lease must then run out by itself.
     */
    Future<Ending> ended();

    /**
     * How a command ended.
     *
     * @param exitCode its own; 128 + n after signal n
     * @param byItself whether it ended by itself; otherwise its guard ended it, or we did in the guard's place
     * @param killedChildren whether child processes outlived it and were killed
     * @param outputCut whether its output was not read to the end
     */
    record Ending(int exitCode, boolean byItself, boolean killedChildren, boolean outputCut) {
        public Ending(int exitCode, boolean byItself, boolean killedChildren) {
            this(exitCode, byItself, killedChildren, /* outputCut= */ false);
        }

        public Ending(int exitCode, boolean byItself) {
            this(exitCode, byItself, false);
        }

        /** Parses the guard's last line: {@code empty CODE [ended] [children]}. */
        static Ending read(String[] words) {
            List<String> flags = List.of(words);
            return new Ending(Integer.parseInt(words[1]), !flags.contains("ended"), flags.contains("children"));
        }

        /** What to tell the user if {@link #killedChildren} is true. */
        public String killedChildrenWarning() {
            return "killed child processes that outlived the command"
                    + (byItself ? "; make the command wait for them, or raise waitForChildren" : "");
        }
    }
}
