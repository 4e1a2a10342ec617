package io.github.indexercoordinator.testing;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.fleet.FleetSources;
import io.github.indexercoordinator.fleet.LocalProblems;
import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.monitor.LocalNode;
import io.github.indexercoordinator.fleet.monitor.PollerBridge;
import io.github.indexercoordinator.fleet.rules.HealthReport;
import io.github.indexercoordinator.fleet.rules.Resolution;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.Memory;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.StoreHealth;
import io.github.indexercoordinator.notify.RecordingNotifier;
import io.github.indexercoordinator.records.MemoryRecordStore;
import io.github.indexercoordinator.records.SharedRecords;
import io.github.indexercoordinator.run.Canceller;
import io.github.indexercoordinator.run.Exec;
import io.github.indexercoordinator.run.LockTarget;
import io.github.indexercoordinator.run.Revoker;
import io.github.indexercoordinator.run.WorkHost;
import io.github.indexercoordinator.store.LedgerCache;
import io.github.indexercoordinator.store.RedisConnections;
import io.github.indexercoordinator.time.Timers;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** Adds the real health rules, a notification target and an operator's commands to a {@link VirtualFleet}. */
public final class ObservedFleet {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

    private final VirtualFleet fleet;
    private final LiveConfiguration live;
    private final PollerBridge monitor;
    private final RecordingNotifier notifier;
    private final List<String> messages = new ArrayList<>();
    private final Random random = new Random(1);

    /** Starts the nodes web1 and web2, and monitors them. */
    public ObservedFleet(VirtualFleet fleet, String yaml) throws Exception {
        this.fleet = fleet;
        fleet.start(yaml, "web1", "web2");
        live = new LiveConfiguration(fleet.configuration("web1"));
        SharedRecords records = new SharedRecords(
                List.of(new MemoryRecordStore(() -> fleet.time().now().toNanos() / 1000)), 1);
        FleetSources sources = new FleetSources(
                fleet.operations(),
                new LedgerCache(fleet.operations(), fleet.time()),
                new StoreHealth(fleet.wallClock(), StoreHealth.Listener.NONE),
                records,
                Map.of(),
                RedisConnections.eventNames(live.current()),
                Optional.empty());
        LocalNode node = new LocalNode(
                "test", "web1", new LocalProblems(live.redactor()), role -> role, job -> Future.succeededFuture(""));
        monitor = new PollerBridge(live, sources, node, fleet.time());
        notifier = new RecordingNotifier(
                records,
                "web1",
                fleet.wallClock(),
                message -> messages.add(
                        message.resolution().map(Resolution::label).orElse("opened") + " " + label(message.problem())));
        pollRegularly();
    }

    private void pollRegularly() {
        notifier.update(report());
        fleet.time().after(POLL_INTERVAL, this::pollRegularly);
    }

    private HealthReport report() {

        return Eventually.answer(monitor.evaluate());
    }

    private static String label(Problem problem) {
        return problem.kind() + " " + problem.subject();
    }

    /** The current problems, as {@code KIND SUBJECT}. */
    public List<String> problems() {
        return report().problems().stream().map(ObservedFleet::label).toList();
    }

    public List<String> summaries() {
        return report().problems().stream().map(Problem::summary).toList();
    }

    /** What the target has received, as {@code opened KIND SUBJECT} or {@code RESOLUTION KIND SUBJECT}. */
    public List<String> messages() {
        return List.copyOf(messages);
    }

    public void pause(String job, Duration length) {
        Eventually.answer(fleet.operations().pause(job, new Pause.Order(length, "ops", "")));
    }

    public void resume(String job) {
        Eventually.answer(fleet.operations().resume(job));
    }

    public LockStatus status(String job) {
        return Eventually.answer(fleet.operations().status(job));
    }

    /** Does what {@code release --force} does. */
    public void revoke(String job) {
        Eventually.answer(revoker().revoke(status(job).holder().orElseThrow(), /* now= */ false, "ops"));
    }

    @CanIgnoreReturnValue
    public Canceller.Result cancel(String job) {
        return Eventually.answer(new Canceller(fleet.operations(), revoker()).cancel(job, "ops"));
    }

    private Revoker revoker() {
        return new Revoker(live, fleet.operations(), new EventJson("shell"), fleet.wallClock());
    }

    /** Starts {@code exec --wait=20m} with these job names, or with {@code --all}. */
    @CanIgnoreReturnValue
    public ExecProcess exec(String... names) {
        Configuration configuration = live.current();
        List<String> jobs = List.of(names);
        return jobs.equals(List.of("--all"))
                ? new ExecProcess(LockTarget.ofAll(configuration), RunKind.DEPLOYMENT)
                : new ExecProcess(LockTarget.of(configuration, jobs), LockTarget.execKind(configuration, jobs));
    }

    /** An {@code exec} whose command runs until the test ends it, or until its lease is lost. */
    public final class ExecProcess implements Timers {
        private final List<ScriptedLauncher.Command> commands = new ArrayList<>();
        private final Future<Exec.Result> result;
        private boolean killed;

        private ExecProcess(LockTarget target, RunKind kind) {
            ScriptedLauncher launcher = new ScriptedLauncher();
            launcher.working(command -> {
                commands.add(command);
                command.stopped().onSuccess(stopped -> command.ended(143));
            });
            Duration wait = Duration.ofMinutes(20);
            result = new Exec(
                            new Exec.Order(target, wait, wait, RunInfo.exec("shell", kind), /* resumes= */ false),
                            new WorkHost(
                                    fleet.operations().stores(),
                                    Optional.empty(),
                                    this,
                                    fleet.time(),
                                    random,
                                    Runnable::run),
                            new Memory(),
                            fleet.wallClock(),
                            () -> OwnerToken.create("shell", 1, random),
                            (run, first) -> launcher.launch(target.command(run, List.of()), first, line -> {}))
                    .run();
        }

        public boolean hasStarted() {
            return !commands.isEmpty();
        }

        public Future<Exec.Result> result() {
            return result;
        }

        public void exit(int code) {
            commands.get(0).exit(code);
        }

        public void kill() {
            killed = true;
        }

        @Override
        public Timer after(Duration delay, Runnable action) {
            return fleet.time().after(delay, () -> {
                if (!killed) {
                    action.run();
                }
            });
        }
    }
}
