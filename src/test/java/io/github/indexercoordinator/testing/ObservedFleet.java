package io.github.indexercoordinator.testing;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.indexer.Canceller;
import io.github.indexercoordinator.indexer.Exec;
import io.github.indexercoordinator.indexer.LockTarget;
import io.github.indexercoordinator.indexer.Revoker;
import io.github.indexercoordinator.indexer.WorkHost;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.LedgerMemory;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.SlotCall;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.monitor.rules.Resolution;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.time.Timers;
import io.github.indexercoordinator.trigger.TriggerSlot;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;

/** Adds the real health rules, a notification target and an operator's commands to a {@link VirtualFleet}. */
public final class ObservedFleet {

    private final VirtualFleet fleet;
    private final LiveConfiguration live;
    private String yaml;
    private final Duration pollInterval;
    private final ForgetfulRecordStore recordStore;
    private final SharedRecords records;
    private final Map<String, VirtualMonitor> monitors = new LinkedHashMap<>();
    private final List<String> messages = new ArrayList<>();
    private final Random random = new Random(1);

    /** Starts the nodes web1 and web2, of which only web1 monitors the fleet. */
    public ObservedFleet(VirtualFleet fleet, String yaml) throws Exception {
        this(fleet, yaml, Duration.ofSeconds(3));
    }

    public ObservedFleet(VirtualFleet fleet, String yaml, Duration pollInterval) throws Exception {
        this.fleet = fleet;
        this.yaml = yaml;
        this.pollInterval = pollInterval;
        recordStore = new ForgetfulRecordStore(() -> fleet.time().now().toNanos() / 1000);
        records = new SharedRecords(List.of(recordStore), 1);
        fleet.start(yaml, "web1", "web2");
        live = new LiveConfiguration(fleet.configuration("web1"));
        monitors.put("web1", newMonitor("web1"));
    }

    private VirtualMonitor newMonitor(String node) throws Exception {
        return new VirtualMonitor(
                fleet, new LiveConfiguration(fleet.configuration(node)), records, pollInterval, messages::add);
    }

    /** Starts a node that also sends heartbeats and can become the sender of notifications. */
    public void startNode(String node) throws Exception {
        fleet.start(yaml, node);
        monitors.put(node, newMonitor(node));
    }

    public void reload(String changed) throws Exception {
        yaml = changed;
        fleet.reload(changed);
        live.replace(fleet.configuration("web1"));
        for (Map.Entry<String, VirtualMonitor> monitor : monitors.entrySet()) {
            monitor.getValue().reload(fleet.configuration(monitor.getKey()));
        }
    }

    /** Erases locks, ledgers and records, without an outage. */
    public void flush() {
        fleet.store().forget();
        recordStore.forget();
    }

    public void killNode(String node) {
        fleet.kill(node);
        Optional.ofNullable(monitors.remove(node)).ifPresent(VirtualMonitor::kill);
    }

    /** Lets this time pass without a monitoring round on the node, which then takes it for an outage. */
    public void freezeMonitor(String node, Duration length) {
        Objects.requireNonNull(monitors.get(node)).freeze(length);
    }

    private HealthReport report() {
        return monitors.values().iterator().next().report();
    }

    /** The current problems, as {@code KIND SUBJECT}. */
    public List<String> problems() {
        return report().problems().stream().map(VirtualMonitor::label).toList();
    }

    /** The reason why a problem that is no longer listed has ended. */
    public Resolution resolution(Problem ended) {
        return report().resolutions().apply(ended);
    }

    public List<String> summaries() {
        return report().problems().stream().map(Problem::summary).toList();
    }

    public List<String> remedies() {
        return report().problems().stream().map(Problem::remedy).toList();
    }

    /** The notifications received so far, as {@code opened KIND SUBJECT} or {@code RESOLUTION KIND SUBJECT}. */
    public List<String> messages() {
        return List.copyOf(messages);
    }

    /** The text of the first node's newest message. */
    public String lastMail() {
        return monitors.values().iterator().next().lastMail();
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

    /** Revokes the job's lock, like {@code release --force}. */
    public void revoke(String job) {
        Eventually.answer(revoker().revoke(status(job).holder().orElseThrow(), /* now= */ false, "ops"));
    }

    @CanIgnoreReturnValue
    public Canceller.Result cancel(String job) {
        Canceller.Outages outages = monitors.values().iterator().next()::hasMissedRun;
        return Eventually.answer(new Canceller(fleet.operations(), revoker(), outages).cancel(job, "ops"));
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
                ? new ExecProcess(order(LockTarget.ofAll(configuration), RunKind.DEPLOYMENT))
                : new ExecProcess(order(LockTarget.of(configuration, jobs), LockTarget.execKind(configuration, jobs)));
    }

    private static Exec.Order order(LockTarget target, RunKind kind) {
        Duration wait = Duration.ofMinutes(20);
        return new Exec.Order(target, wait, wait, RunInfo.exec("shell", kind), /* resumes= */ false);
    }

    /** Creates an {@code exec --slot} call made at the current time. Pass it to {@link #attempt} for each attempt. */
    public SlotCall slotCall() {
        String id = new TriggerSlot(Duration.ofMinutes(1)).id(fleet.wallClock().instant());
        return new SlotCall(id, fleet.time().now(), "");
    }

    @CanIgnoreReturnValue
    public ExecProcess attempt(String job, SlotCall call) {
        return new ExecProcess(Exec.Order.ofSlot(live.current(), job, call));
    }

    /** An {@code exec} whose command runs until the test ends it, or until its lease is lost. */
    public final class ExecProcess implements Timers {
        private final List<ScriptedLauncher.Command> commands = new ArrayList<>();
        private final List<CoordinatorEvent> events = new ArrayList<>();
        private final Future<Exec.Result> result;
        private boolean killed;

        private ExecProcess(Exec.Order order) {
            LockTarget target = order.target();
            ScriptedLauncher launcher = new ScriptedLauncher();
            launcher.onStart(command -> {
                commands.add(command);
                command.stopped().onSuccess(stopped -> command.ended(143));
            });
            result = new Exec(
                            order,
                            new WorkHost(
                                    fleet.operations().stores(),
                                    Optional.empty(),
                                    this,
                                    fleet.time(),
                                    random,
                                    Runnable::run),
                            new LedgerMemory(),
                            fleet.wallClock(),
                            () -> OwnerToken.create("shell", 1, random),
                            new Exec.Workload() {
                                @Override
                                public GuardedProcess start(LastRun run, GuardTerm first) throws CommandStartException {
                                    return launcher.launch(target.command(run, List.of()), first, line -> {});
                                }

                                @Override
                                public void onRunEvent(CoordinatorEvent event) {
                                    events.add(event);
                                }
                            })
                    .run();
        }

        public boolean hasStarted() {
            return !commands.isEmpty();
        }

        public Future<Exec.Result> result() {
            return result;
        }

        /** The newest event of the run, as Redis would publish it. */
        public JsonObject lastEvent() {
            return new EventJson("shell").write(events.get(events.size() - 1));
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
