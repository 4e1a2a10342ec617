package io.github.indexercoordinator.testing;

import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedCommand;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.TcpConnection;
import io.github.indexercoordinator.guard.UnprovenEndException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A fake launcher that starts no processes. The test controls each command and decides when it exits. */
public final class ScriptedLauncher implements CommandLauncher {
    private final BlockingQueue<Command> started = new LinkedBlockingQueue<>();
    private final List<Command> all = new CopyOnWriteArrayList<>();
    private volatile @Nullable String refusal;
    private volatile @Nullable Error fault;
    private volatile Consumer<Command> work = command -> {};

    /** Sets an action to run for each command that starts from now on. */
    public void onStart(Consumer<Command> what) {
        work = what;
    }

    /** Makes every further start fail with this reason. */
    public void refuseStarts(String reason) {
        refusal = reason;
    }

    /** Makes the next start throw this error. */
    public void throwOnNextStart(Error error) {
        fault = error;
    }

    private void breakIfDue() {
        Error due = fault;
        fault = null;
        if (due != null) {
            throw due;
        }
    }

    @Override
    public GuardedProcess launch(GuardedCommand command, GuardTerm first, Consumer<String> output)
            throws CommandStartException {
        breakIfDue();
        String reason = refusal;
        if (reason != null) {
            throw new CommandStartException(reason);
        }
        Command begun = new Command(command, output);
        begun.terms.add(first);
        all.add(begun);
        started.add(begun);
        work.accept(begun);
        return begun;
    }

    /** Waits for the next command that is started. */
    public Command next() throws InterruptedException {
        Command command = started.poll(20, TimeUnit.SECONDS);
        if (command == null) {
            throw new AssertionError("no command was started");
        }
        return command;
    }

    /** Whether {@link #next} has returned every command started so far. */
    public boolean idle() {
        return started.isEmpty();
    }

    /** Makes every command that is still running exit with code 143. */
    public void endAll() {
        all.forEach(command -> command.exit(143));
    }

    /** A fake command that runs until the test makes it exit. */
    public static final class Command implements GuardedProcess {
        private final GuardedCommand command;
        private final Consumer<String> output;
        private final List<GuardTerm> terms = new CopyOnWriteArrayList<>();
        private final Promise<Ending> end = Promise.promise();
        private final Promise<Void> stopped = Promise.promise();

        private volatile Future<Set<TcpConnection>> connections = Future.succeededFuture(Set.of());

        private Command(GuardedCommand command, Consumer<String> output) {
            this.command = command;
            this.output = output;
        }

        /** The command that was passed to the launcher. */
        public GuardedCommand command() {
            return command;
        }

        /** The guard terms received so far, oldest first. */
        public List<GuardTerm> terms() {
            return terms;
        }

        /** Completes when the command is asked to stop or receives a signal. */
        public Future<Void> stopped() {
            return stopped.future();
        }

        /** Simulates a connection from the command to this loopback port. */
        public void connect(int port) {
            InetAddress host = InetAddress.getLoopbackAddress();
            connections = Future.succeededFuture(
                    Set.of(new TcpConnection(new InetSocketAddress(host, 50_000), new InetSocketAddress(host, port))));
        }

        /** Sets the result of all further calls of {@link #connections}. */
        public void scansAs(Future<Set<TcpConnection>> result) {
            connections = result;
        }

        @Override
        public Future<Set<TcpConnection>> connections() {
            return connections;
        }

        /** Writes a line of output. */
        public void print(String line) {
            output.accept(line);
        }

        /** Simulates a normal exit with this code. */
        public void exit(int code) {
            end.tryComplete(new Ending(code, true));
        }

        public void end(Ending ending) {
            end.tryComplete(ending);
        }

        /** Simulates an exit that the guard has caused. */
        public void ended(int code) {
            end.tryComplete(new Ending(code, false));
        }

        /** Simulates the loss of the guard, which leaves no proof that the command's processes have exited. */
        public void endUnproven() {
            end.fail(new UnprovenEndException("the guard is gone and processes are left"));
        }

        @Override
        public void extend(GuardTerm term) {
            terms.add(term);
        }

        @Override
        public void stop() {
            stopped.tryComplete();
        }

        @Override
        public void signal(String name) {
            stopped.tryComplete();
        }

        @Override
        public Future<Ending> ended() {
            return end.future();
        }
    }
}
