package io.github.indexercoordinator.cli.exec;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.CommandLoop;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.text.HolderText;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.Warning;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedCommand;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.UnprovenEndException;
import io.github.indexercoordinator.indexer.Exec;
import io.github.indexercoordinator.indexer.Exec.Result;
import io.github.indexercoordinator.indexer.ExecMessages;
import io.github.indexercoordinator.indexer.ExecOutput;
import io.github.indexercoordinator.indexer.WorkHost;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.lock.LedgerMemory;
import io.github.indexercoordinator.lock.LockStores.Member;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.history.ExecLossRecord;
import io.github.indexercoordinator.monitor.notify.PingVerticle;
import io.github.indexercoordinator.monitor.poll.FleetReader;
import io.github.indexercoordinator.node.Servers;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One try of {@code exec}: connects to the stores, takes the locks, runs the command and determines the exit code. Used
 * on the command's event loop.
 */
public final class ExecSession implements Exec.Workload {
    /** The exit code for a command that could not be started. */
    public static final int NOT_STARTED = 127;

    /** How long the final request to the job's {@code ping} URL may delay the exit. */
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration CONNECTION_POLL_INTERVAL = Duration.ofMillis(100);

    private final ExecConnections connections;
    private final CommandLoop loop;
    private final Exec.Order order;
    private final List<String> command;
    private final Optional<CommandLauncher> launcher;
    private final BootClock clock;
    private final ExecMessages messages;
    private final Servers servers;
    private final Function<Exec.Order, Exec> execs;
    private final Optional<DeploymentScope> scope;
    private final PingVerticle pings;
    /** Warnings about a ping URL that cannot be called from here, because it uses a variable that only the node has. */
    private final List<String> pingWarnings;

    private final Consumer<String> hints;
    private final Consumer<String> alarms;
    private final Optional<OutputUpload> upload;
    private Optional<Released> end = Optional.empty();
    private Future<?> gapReported = Future.succeededFuture();
    private Future<?> dropReported = Future.succeededFuture();
    private boolean outputStored;
    private @Nullable Exec exec;
    private volatile int signalled;
    private volatile String outageReason = "";
    private boolean lossReported;
    private boolean delayReported;
    private String lastWait = "";

    /**
     * Creates a session that {@link #run} starts.
     *
     * @param resumed the owner token of a run in progress whose lease this process takes over
     * @param launcher empty if the command is already running, or if the call is only recorded
     * @param output present for {@code --capture}
     * @param hints receives the messages that {@code -q} suppresses, such as that a store lacks the lock
     * @param alarms receives the messages that are always printed, such as that the lease was lost
     */
    public ExecSession(
            ExecConnections connections,
            Configuration configuration,
            Exec.Order order,
            List<String> command,
            Optional<String> resumed,
            Optional<CommandLauncher> launcher,
            Optional<ExecOutput> output,
            BootClock clock,
            LedgerMemory memory,
            Consumer<String> hints,
            Consumer<String> alarms) {
        this.connections = connections;
        this.loop = connections.loop();
        this.order = order;
        this.command = command;
        this.launcher = launcher;
        this.clock = clock;
        this.messages = new ExecMessages(order.target().named());
        this.hints = hints;
        this.alarms = alarms;
        servers = connections.beginTry();
        upload = output.map(lines -> new OutputUpload(lines, servers.stores(), new EventJson(configuration.node())));
        SecureRandom random = new SecureRandom();
        long pid = ProcessHandle.current().pid();
        Iterator<String> token = resumed.stream().iterator();
        WorkHost host = new WorkHost(
                servers.stores().locks(),
                servers.stores().sessions(),
                new VertxTimers(loop.vertx()),
                clock,
                random,
                loop::hop);
        execs = extended -> new Exec(
                extended,
                host,
                memory,
                InstantSource.system(),
                () -> token.hasNext() ? token.next() : OwnerToken.create(configuration.node(), pid, random),
                this);
        scope = Optional.of(order)
                .filter(requested -> requested.info().kind() == RunKind.DEPLOYMENT && !requested.resumes())
                .map(deployment -> new DeploymentScope(
                        new FleetReader(configuration, FleetSources.of(servers.stores())),
                        loop.vertx(),
                        clock,
                        () -> signalled != 0,
                        hints));
        pings = new PingVerticle(
                new LiveConfiguration(configuration), servers.stores().operations());
        Set<String> pingKeys = Set.of("indexers." + order.target().primary() + ".ping", "defaults.ping");
        pingWarnings = Warning.in(configuration, Warning.Kind.UNUSABLE_VALUE, pingKeys::contains);
    }

    /**
     * Takes the locks and runs the command. Fails with a {@link CommandFailure} if the command cannot be started, or
     * its exit cannot be confirmed.
     */
    public Future<Result> run() {
        Signals.handle(signal -> loop.hop(() -> {
            signalled = signal.exitCode();
            if (exec != null
                    // For a resumed run, the process that started the command forwards signals, and a signal must not
                    // end the wait.
                    && !order.resumes()) {
                exec.signal(signal.name());
            }
        }));
        return loop.vertx()
                .deployVerticle(pings)
                .compose(deployment -> servers.stores()
                        .redis()
                        .checkSetup()
                        .compose(fit -> servers.stores().connected().transform(tried -> awaitFirstConnection()))
                        .compose(this::extend)
                        .compose(this::lockAndRun)
                        .compose(result -> result instanceof Result.Ended
                                ? storeOutputLate().map(result)
                                : Future.succeededFuture(result))
                        .recover(cause -> Future.failedFuture(failure(cause)))
                        .eventually(() -> dropReported)
                        .eventually(() -> gapReported)
                        .eventually(() -> pings.flush(PING_TIMEOUT))
                        .eventually(() -> loop.vertx().undeploy(deployment)))
                .andThen(ended -> outageReason = outageReason())
                .eventually(connections::endTry);
    }

    /**
     * Whether the call may keep waiting for its first connection. False if the call does not wait, or if the stores
     * have failed permanently, for example by refusing the login. May be called from any thread.
     */
    boolean mayAwaitFirstConnection() {
        return connections.awaitsFirstConnection()
                && !servers.stores().health().isRefusedBy(servers.stores().locks());
    }

    /**
     * Waits for the first connection if the call allows that, and returns the order with the remaining wait time. A
     * {@code --slot} call does not wait here, because {@link SlotWait} waits between its tries.
     */
    private Future<Exec.Order> awaitFirstConnection() {
        connections.noteFirstAttempts(isConnected());
        if (!connections.awaitsFirstConnection() || order.slot().isPresent() || isConnected()) {
            return Future.succeededFuture(order);
        }
        if (mayAwaitFirstConnection()) {
            hints.accept("waiting for the lock stores");
        }
        Promise<Duration> left = Promise.promise();
        Duration deadline = clock.now().plus(order.waitTimeout());
        RepeatingTimer polls = RepeatingTimer.of(
                new VertxTimers(loop.vertx()),
                "the wait for the lock stores",
                () -> CONNECTION_POLL_INTERVAL,
                () -> pollConnection(deadline, left));
        polls.startNow();
        return left.future()
                .andThen(ended -> polls.cancel())
                .map(time -> new Exec.Order(order.target(), time, time, order.info(), order.resumes()));
    }

    private void pollConnection(Duration deadline, Promise<Duration> result) {
        Duration left = deadline.minus(clock.now());
        if (left.isNegative() || signalled != 0 || !mayAwaitFirstConnection()) {
            result.complete(Duration.ZERO);
        } else if (isConnected()) {
            result.complete(left);
        }
    }

    private boolean isConnected() {
        return servers.stores()
                .health()
                .whyUnavailable(servers.stores().locks())
                .isEmpty();
    }

    private Future<Exec.Order> extend(Exec.Order requested) {
        return scope.map(deployment -> deployment.extend(requested)).orElseGet(() -> Future.succeededFuture(requested));
    }

    private Future<Result> lockAndRun(Exec.Order extended) {
        if (signalled != 0 && !order.resumes()) {
            return Future.succeededFuture(new Result.GivenUp());
        }
        Exec started = execs.apply(extended);
        exec = started;
        servers.stores().health().onChange(() -> loop.hop(started::renewNow));
        return started.run();
    }

    /** The exit code for the last signal that this process has received; 0 if there was none. */
    int signalled() {
        return signalled;
    }

    /**
     * Returns the exit code of a command that has ended, or of a wait that a signal has cancelled.
     *
     * @throws CommandFailure if the lock stores were unavailable
     */
    public int exitCode(Result result) throws CommandFailure {
        if (result instanceof Result.Ended ended) {
            return ended.leaseLost() ? ExitCode.LOCK_LOST.value() : ended.exitCode();
        }
        if (result instanceof Result.Unanswered unanswered) {
            throw new CommandFailure(
                    ExitCode.UNAVAILABLE,
                    unanswered.reason().map(reason -> "cannot lock: " + reason).orElse(outageReason));
        }
        return signalled;
    }

    /** Why the stores granted no lock, once this session has ended. May be called from any thread. */
    String outage() {
        return outageReason;
    }

    private String outageReason() {
        List<Member> members = servers.stores().locks().members();
        List<String> why = members.stream()
                .flatMap(member -> servers.stores().health().error(member.name()).stream())
                .toList();
        String prefix =
                why.size() < members.size() ? "a required lock store is unavailable: " : "no lock store responds: ";
        return prefix + (why.isEmpty() ? "no reply within commandTimeout" : String.join("; ", why));
    }

    static Throwable failure(Throwable cause) {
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
        connections.endWait();
        if (launcher.isEmpty()) {
            return new RelayedExec(clock, loop).attach(run.ownerToken(), first, requireNonNull(exec)::signal);
        }
        if (scope.filter(DeploymentScope::isIncomplete).isPresent()) {
            alarms.accept("warning: the nodes could not be read, so a job that is not in this configuration may still"
                    + " be running; check with: indexer-coordinator doctor");
        }
        GuardedCommand guarded = order.target().command(run, command);
        return upload.isPresent()
                ? launcher.get()
                        .launch(withCopiedStreams(guarded), first, upload.get().output())
                : launcher.get().launch(guarded, first, line -> {});
    }

    private static GuardedCommand withCopiedStreams(GuardedCommand plain) {
        return new GuardedCommand(
                plain.runId(),
                plain.command(),
                plain.directory(),
                plain.environment(),
                plain.killGrace(),
                GuardedCommand.Streams.COPIED,
                plain.waitForChildren());
    }

    @Override
    public Optional<ExecOutput> output() {
        return upload.map(OutputUpload::output);
    }

    @Override
    public Future<Boolean> storeOutput(Released released) {
        return upload.orElseThrow().store(released).andThen(stored -> outputStored = stored.result());
    }

    @Override
    public void onRunEvent(CoordinatorEvent event) {
        if (event instanceof Released released) {
            end = Optional.of(released);
        }
    }

    /**
     * Stores the captured output if that has not happened yet. This applies if the command was stopped, or if a store
     * outage has delayed the release of its locks.
     */
    private Future<?> storeOutputLate() {
        if (upload.isEmpty() || outputStored) {
            return Future.succeededFuture();
        }
        return storeOutput(end.orElseThrow()).onSuccess(stored -> {
            if (!stored) {
                hints.accept(messages.about("no lock store has confirmed the captured output"));
            }
        });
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
    public void delayed(String reason) {
        if (!delayReported) {
            delayReported = true;
            hints.accept(messages.about(reason) + "; waiting");
        }
    }

    @Override
    public void slotRunStarted() {
        pingWarnings.forEach(warning -> alarms.accept("warning: the ping is not sent: " + warning));
        pings.started(order.target().primary());
    }

    @Override
    public void slotRunEnded(boolean succeeded) {
        pings.ended(order.target().primary(), succeeded);
    }

    @Override
    public void storeMissing(String store, List<String> others) {
        hints.accept(messages.storeMissing(store, servers.stores().health().error(store), others));
    }

    @Override
    public void eventNotPublished() {
        gapReported = gapReported.compose(
                earlier -> new ExecLossRecord(servers.stores().records()).report());
    }

    @Override
    public void dropped(CoordinatorEvent.Skipped event) {
        dropReported = servers.stores().redis().publishOnce(event, this::eventNotPublished);
    }

    @Override
    public void resultNotStored() {
        alarms.accept(messages.resultNotStored());
    }

    @Override
    public void leaseLost(Lease.Loss how) {
        lossReported = true;
        alarms.accept(messages.leaseLost(how));
    }

    @Override
    public void exited(GuardedProcess.Ending ending) {
        if (order.resumes()) {
            return; // The socket client prints the following warnings itself.
        }
        if (!ending.byItself() && !lossReported) {
            alarms.accept(messages.about("the guard process was terminated, so the command was stopped"));
        }
        if (ending.killedChildren()) {
            alarms.accept(messages.about(ending.killedChildrenWarning()));
        }
    }
}
