package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.UnprovenEndException;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.lock.LockStores.Member;
import io.github.indexercoordinator.lock.Memory;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.node.Servers;
import io.github.indexercoordinator.run.Exec;
import io.github.indexercoordinator.run.Exec.Result;
import io.github.indexercoordinator.run.ExecMessages;
import io.github.indexercoordinator.run.WorkHost;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.Future;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/** {@code exec} from the connection to the exit code. Used on the command's event loop. */
final class ExecSession implements Exec.Workload {
    private static final int NOT_STARTED = 127;

    private final CommandLoop loop;
    private final Exec.Order order;
    private final List<String> command;
    private final Optional<CommandLauncher> launcher;
    private final BootClock clock;
    private final ExecMessages messages;
    private final Servers servers;
    private final Exec exec;
    private final Consumer<String> hints;
    private final Consumer<String> alarms;
    private int signalled;
    private boolean lossReported;
    private String lastWait = "";

    /**
     * One that has not begun.
     *
     * @param resumed the token of a run that goes on here
     * @param launcher empty if the command is already running
     * @param hints hears that the lock is held, but not in every store
     * @param alarms hears that the lease was lost, and the command is being ended
     */
    ExecSession(
            CommandLoop loop,
            Configuration configuration,
            Exec.Order order,
            List<String> command,
            Optional<String> resumed,
            Optional<CommandLauncher> launcher,
            BootClock clock,
            Consumer<String> hints,
            Consumer<String> alarms) {
        this.loop = loop;
        this.order = order;
        this.command = command;
        this.launcher = launcher;
        this.clock = clock;
        this.messages = new ExecMessages(order.target().named());
        this.hints = hints;
        this.alarms = alarms;
        servers = Servers.ofCommand(loop.vertx(), configuration, clock);
        SecureRandom random = new SecureRandom();
        long pid = ProcessHandle.current().pid();
        Iterator<String> token = resumed.stream().iterator();
        WorkHost host = new WorkHost(
                servers.locks(), servers.sessions(clock), new VertxTimers(loop.vertx()), clock, random, loop::hop);
        exec = new Exec(
                order,
                host,
                new Memory(),
                InstantSource.system(),
                () -> token.hasNext() ? token.next() : OwnerToken.create(configuration.node(), pid, random),
                this);
        servers.health().onRecovery(() -> loop.hop(exec::renewNow));
    }

    /**
     * The exit code; fails with a {@link CommandFailure} that says what was wrong.
     *
     * @param refused says that somebody else has the lock, and what to end with
     */
    Future<Integer> run(ToIntFunction<Holder> refused) {
        Signals.pass(signal -> loop.hop(() -> {
            signalled = signal.exitCode();
            if (!order.resumes()) { // else who has started the command passes them on, and a wait must not end
                exec.signal(signal.name());
            }
        }));
        return servers.fit()
                .compose(fit -> servers.up().transform(tried -> exec.run()))
                .transform(ended -> ended.succeeded()
                        ? exitCode(ended.result(), refused)
                        : Future.failedFuture(failure(ended.cause())))
                .eventually(servers::close);
    }

    private Future<Integer> exitCode(Result result, ToIntFunction<Holder> refused) {
        if (result instanceof Result.Ended ended) {
            return Future.succeededFuture(ended.leaseLost() ? ExitCode.LOCK_LOST.value() : ended.exitCode());
        }
        if (result instanceof Result.Held held) {
            return Future.succeededFuture(refused.applyAsInt(held.holder()));
        }
        if (result instanceof Result.Unanswered unanswered) {
            String message = unanswered
                    .reason()
                    .map(reason -> "no lock store is available: " + reason)
                    .orElseGet(this::silence);
            return Future.failedFuture(new CommandFailure(ExitCode.UNAVAILABLE, message));
        }
        return Future.succeededFuture(signalled);
    }

    private String silence() {
        List<Member> members = servers.locks().members();
        List<String> why = members.stream()
                .flatMap(member -> servers.health().silence(member.name()).stream())
                .toList();
        String who = why.size() < members.size() ? "a required lock store is down: " : "no lock store responds: ";
        return who + (why.isEmpty() ? "no reply within commandTimeout" : String.join("; ", why));
    }

    private static Throwable failure(Throwable cause) {
        if (cause instanceof CommandStartException) {
            return new CommandFailure(NOT_STARTED, String.valueOf(cause.getMessage()));
        }
        if (cause instanceof UnprovenEndException) {
            return new CommandFailure(
                    ExitCode.INTERNAL, cause.getMessage() + "; the lock is held until its lease expires");
        }
        return cause;
    }

    @Override
    public GuardedProcess start(LastRun run, GuardTerm first) throws CommandStartException {
        if (launcher.isEmpty()) {
            return new RelayedExec(clock, loop).attach(run.token(), first, exec::signal);
        }
        return launcher.get().launch(order.target().command(run, command), first, line -> {});
    }

    @Override
    public void waiting(List<Holder> holders) {
        String line = HolderText.waitingFor(holders);
        if (order.info().kind() == RunKind.DEPLOYMENT && !line.equals(lastWait)) {
            lastWait = line;
            hints.accept(line + "; new runs are held back");
        }
    }

    @Override
    public void storeMissing(String store, List<String> others) {
        hints.accept(messages.storeMissing(store, servers.health().silence(store), others));
    }

    @Override
    public void leaseLost(Lease.Loss how) {
        lossReported = true;
        alarms.accept(messages.leaseLost(how));
    }

    @Override
    public void exited(GuardedProcess.Ending ending) {
        if (order.resumes()) {
            return; // the socket client reports these itself
        }
        if (!ending.byItself() && !lossReported) {
            alarms.accept(messages.about("the guard process was terminated, so the command was stopped"));
        }
        if (ending.killedChildren()) {
            alarms.accept(messages.about(ending.killedChildrenWarning()));
        }
    }
}
