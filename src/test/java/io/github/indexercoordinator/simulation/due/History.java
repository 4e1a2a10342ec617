package io.github.indexercoordinator.simulation.due;

import static io.github.indexercoordinator.simulation.World.MINUTE;
import static io.github.indexercoordinator.simulation.World.MS;
import static io.github.indexercoordinator.simulation.World.SECOND;
import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.OnInterrupt;
import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedCommand;
import io.github.indexercoordinator.indexer.Exec;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.simulation.Dice;
import io.github.indexercoordinator.simulation.Exemption;
import io.github.indexercoordinator.simulation.Findings;
import io.github.indexercoordinator.simulation.Plan;
import io.github.indexercoordinator.simulation.Verdicts;
import io.github.indexercoordinator.simulation.World;
import io.github.indexercoordinator.trigger.Trigger;
import io.github.indexercoordinator.trigger.TriggerSlot;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One history of a fleet. After the actions and faults of its {@link Plan}, it continues until every due run
 * has happened or is reported. A due run that is still open after the delay of the slowest health rule is a fault.
 */
public final class History {
    /** The time after the faults for the last disruption to end and for false recoveries to appear. */
    private static final long AFTERMATH = 80 * SECOND;
    /** How much longer a history can last. It covers the hour after which a waiting job is reported. */
    private static final long LONGEST_EXTENSION = 75 * MINUTE;

    final World world;
    final Setup setup;
    final Stores stores;
    final Facts facts;
    final DueRunCheck dueRuns;
    final ExclusionCheck exclusion;
    final PauseCheck pauses;
    final WaitingSlotCheck waitingSlots;
    final ProblemCheck problems;

    final Failover failover;

    /** With several stores, every fault has ended by this time. */
    final long faultsEnd;

    /** The latest {@code exec} of each CLI process. */
    final Map<Host, Exec> execs = new LinkedHashMap<>();

    private final StalledJobCheck stalledJobs;
    private final long shortest;
    private final boolean healthy;
    private final boolean isLong;
    private final Map<String, Node> nodes = new TreeMap<>();
    private final Map<String, String> triggerIds = new HashMap<>();
    private boolean jobAdded;

    private History(Plan plan, Topology topology, World world, Findings findings) {
        this.world = world;
        setup = Setup.of(topology, plan.steps());
        healthy = plan.has(DueAction.HEALTHY);
        isLong = plan.has(DueAction.LONG);
        faultsEnd = plan.steps().stream()
                .filter(step -> step.action() == DueAction.RECURRING_OUTAGE)
                .mapToLong(step -> step.at() + step.time(1) + step.time(3))
                .reduce(StoreFaults.END, Math::max);
        shortest = faultsEnd + AFTERMATH;
        stores = new Stores(world, setup, this::deliver);
        facts = new Facts(stores, new Verdicts(world, findings));
        exclusion = new ExclusionCheck(world, facts, this::settings);
        dueRuns = new DueRunCheck(world, facts, this::settings);
        pauses = new PauseCheck(world, facts);
        waitingSlots = new WaitingSlotCheck(world, facts, pauses);
        problems = new ProblemCheck(world, facts, exclusion, pauses, this::settings, healthy);
        failover = new Failover(this);
        stalledJobs = new StalledJobCheck(this);
    }

    public static void run(Plan plan, Topology topology, World world, Findings findings) {
        new History(plan, topology, world, findings).run(plan);
    }

    private void run(Plan plan) {
        if (healthy) {
            facts.count("healthy histories");
        }
        for (String node : setup.machines) {
            world.after(world.dice("start of " + node).upTo(3 * SECOND), () -> startNode(node));
        }
        world.at((nextMinute(0) - 1) % tick() + 1, this::onTick);
        world.play(plan, new Performer(this)::perform);
        if (plan.has(DueAction.RECURRING_OUTAGE)) {
            stalledJobs.watchUntil(shortest);
        }
        long end = shortest;
        if (stores.areSeveral()) {
            AgreementCheck agreement = new AgreementCheck(this);
            agreement.plan();
            end = agreement.checkedAt;
        }
        world.run(end);
        while (end < deadline() && !isSettled()) {
            end += 20 * SECOND;
            world.run(end);
        }
        unreported().forEach(this::notReported);
        problems.unannounced().forEach(this::notAnnounced);
    }

    /** Whether nothing fails in this history. */
    boolean isHealthy() {
        return healthy;
    }

    // The verdict

    /** Without earlier runs to compare with, an {@code exec} of one job counts as hung after half of the timeout. */
    private long deadline() {
        boolean hanging = facts.any(work -> work.kind == Work.Kind.EXEC_OF_ONE_JOB && work.isRunning());
        return shortest
                + LONGEST_EXTENSION
                + (hanging ? settings(jobs().get(0)).timeout().toMillis() * MS / 2 : 0);
    }

    private boolean isSettled() {
        return unreported().isEmpty() && problems.unannounced().isEmpty();
    }

    private List<DueRunCheck.Due> unreported() {
        return dueRuns.uncovered(shortest).stream()
                .filter(due -> healthy || !isReported(due))
                .toList();
    }

    private boolean isReported(DueRunCheck.Due due) {
        if (isLong && due.droppedByPause && !due.accepted && !problems.isNotified(due.job)) {
            return false;
        }
        return !liveNodes().isEmpty() && liveNodes().stream().allMatch(node -> reports(node, due));
    }

    private boolean reports(Node node, DueRunCheck.Due due) {
        return node.problems().stream().anyMatch(problem -> names(problem, due));
    }

    /**
     * Whether the problem reports this due run. A deployment suspends {@code expectEvery}, so a hung deployment
     * accounts for the expected runs of every job.
     */
    private boolean names(Problem problem, DueRunCheck.Due due) {
        if (problem.key().equals(new Problem.Key("hung", "deployment"))) {
            return due.cause == DueRunCheck.Cause.EXPECTED;
        }
        return problem.subject().equals(due.job)
                && switch (problem.kind()) {
                    case "overdue", "missed-run", "blocked" -> true;
                    case "failing", "interrupted" -> due.cause == DueRunCheck.Cause.FAILURE || wasInterruptedAfter(due);
                    // A job is not overdue during an exec of that job alone.
                    case "hung" -> facts.any(work -> work.countsFor(due.job) && work.isRunning());
                    default -> false;
                };
    }

    /** Whether the run that was to cover this due run was interrupted, which can make its job give up. */
    private boolean wasInterruptedAfter(DueRunCheck.Due due) {
        return facts.any(
                work -> work.isRunOf(due.job) && work.outcome == Work.Outcome.KILLED && work.endedAt >= due.at);
    }

    private void notReported(DueRunCheck.Due due) {
        boolean isReportedBySome = liveNodes().stream().anyMatch(node -> reports(node, due));
        Optional<Store.DataLoss> loss = stores.lossOf(0, world.now())
                .filter(lost -> isReportedBySome)
                .filter(lost -> liveNodes().stream()
                        .allMatch(node -> reports(node, due) || node.host.startedAt > lost.keptUntil()));
        if (!facts.exempts(Exemption.PROBLEM_MISSING_AFTER_DATA_LOSS, due, loss)) {
            dueRuns.lost(due);
        }
    }

    private void notAnnounced(Work work) {
        // A node records the death of the work once its lock has expired.
        long recordedBy = Math.min(work.releasedAt, work.endedAt + 2 * MINUTE);
        if (!facts.exempts(
                Exemption.STATE_FORGOTTEN_BY_ALL, work, stores.lossOf(work.startedAt - Facts.WRITE_TIME, recordedBy))) {
            facts.fault((work.abandoned ? "abandoned run" : "failed deployment") + " caused no message", work);
        }
    }

    // The configuration

    /** The configuration file on disk, which CLI commands and starting nodes read. */
    Configuration configuration() {
        return setup.configuration(setup.machines.get(0), jobAdded);
    }

    List<String> jobs() {
        return List.copyOf(configuration().indexers().keySet());
    }

    IndexerSettings settings(String job) {
        return requireNonNull(configuration().indexers().get(job));
    }

    boolean isAtMostOnce(String job) {
        return settings(job).policy().onInterrupt() == OnInterrupt.FAIL;
    }

    /** Adds a job to the file, and reloads one node after the other. */
    void addJob() {
        if (!jobAdded) {
            facts.count("reloads");
            jobAdded = true;
            long delay = 0;
            for (Node node : liveNodes()) {
                node.host.after(delay, () -> node.reload(setup.configuration(node.host.name, true)));
                delay += world.dice("reload of " + node.host.name).upTo(2 * SECOND);
            }
        }
    }

    // Nodes

    List<Node> liveNodes() {
        return nodes.values().stream().filter(node -> node.host.isAlive()).toList();
    }

    void startNode(String name) {
        Node previous = nodes.get(name);
        if (setup.machines.contains(name) && (previous == null || !previous.host.isAlive())) {
            world.trace("NODE %s starts", name);
            Node node = new Node(this, setup.configuration(name, jobAdded));
            nodes.put(name, node);
            facts.nodeHosts.add(node.host);
            node.start();
        }
    }

    /** Completes when the node has exited. Fails if it is not serving. */
    Future<?> stopNode(String name, long stopWait) {
        Node node = nodes.get(name);
        if (node == null || !node.isServing()) {
            return Future.failedFuture("not running");
        }
        world.trace("NODE %s stops", name);
        facts.count("node stops");
        return node.stop(stopWait);
    }

    void crashNode(String name) {
        facts.count("node kills");
        Optional.ofNullable(nodes.get(name)).ifPresent(node -> kill(node.host));
    }

    void kill(Host host) {
        world.trace("KILL %s", host.name);
        host.exit();
        facts.works.stream().filter(work -> work.host == host).forEach(Work::stop);
    }

    private void deliver(Store publisher, JsonObject message) {
        CoordinatorEvent event = EventReader.read(message).orElseThrow().event();
        liveNodes().stream()
                .filter(node -> publisher.isReachableFrom(node.host.machine))
                .forEach(node -> node.host.after(MS, () -> node.receive(event, message)));
    }

    // Slots, triggers and runs

    /** The first full minute of the wall clock after this time. */
    static long nextMinute(long time) {
        return Host.time(Host.instant(time).truncatedTo(ChronoUnit.MINUTES)) + MINUTE;
    }

    /** The interval at which slots can occur. */
    private long tick() {
        return setup.hasInterval ? 5 * SECOND : MINUTE;
    }

    private void onTick() {
        Instant now = Host.instant(world.now());
        for (IndexerSettings job : configuration().indexers().values()) {
            Timetable times = Timetable.of(job).orElse(null);
            if (times != null && times.next(now.minusSeconds(1)).equals(now)) {
                String id = TriggerSlot.ofScheduled(now, times);
                facts.count(now.getEpochSecond() % 60 == 0 ? "slots at full minutes" : "slots with seconds");
                dueRuns.add(job.id(), DueRunCheck.Cause.SLOT, world.now(), id);
            }
        }
        liveNodes().forEach(node -> node.host.after(world.upTo(5 * MS), node::pollSchedules));
        world.after(tick(), this::onTick);
    }

    void answered(Host node, Trigger trigger, long sentAt, JsonObject decision) {
        if (decision.getString("event").equals("waiting")) {
            world.trace("  %s lets %s of %s wait", node.name, trigger.id().orElseThrow(), trigger.job());
            waitingSlots.waits(node, trigger, sentAt);
            return;
        }
        record(node, trigger, sentAt, decision);
        if (decision.getString("event").equals("skipped") && "paused".equals(decision.getString("reason"))) {
            pauses.skippedAsPaused(trigger.job(), node);
        }
    }

    /**
     * Handles an event that a node publishes. The decision on a waiting slot arrives as an event instead of a reply.
     */
    void published(Host node, JsonObject event, boolean stopping) {
        waitingSlots.decided(node, event, stopping).ifPresent(slot -> record(node, slot.trigger(), slot.at(), event));
        if (event.getString("event").equals("lock-won")) {
            waitingSlots.started(node, event);
            failover.started(event);
        }
    }

    private void record(Host node, Trigger trigger, long sentAt, JsonObject decision) {
        String reason = decision.getString("reason", "");
        world.trace(
                "  %s answers %s of %s: %s %s",
                node.name, trigger.id().orElse(trigger.source()), trigger.job(), decision.getString("event"), reason);
        facts.count("reply: " + decision.getString("event") + " " + reason);
        trigger.followUp().ifPresent(followUp -> facts.count("follow-up: " + followUp.cause()));
        failover.decided(trigger);
        if (reason.equals("unavailable") && couldUseRedisAlone(node, sentAt)) {
            facts.fault("trigger refused although Redis was up", trigger);
        }
        if (reason.equals("unavailable")) {
            stalledJobs.refused(trigger.job(), sentAt);
        }
        dueRuns.answered(trigger, sentAt, decision);
    }

    /** Whether the process has been able to store a trigger in Redis ever since this time, in a fleet with MySQL. */
    boolean couldUseRedisAlone(Host host, long since) {
        return stores.grantor().isPresent()
                && host.stoppedServingAt() > world.now()
                && !stores.all.get(0).wasUnusable(since, world.now());
    }

    void lockWon(CoordinatorEvent.Run run) {
        run.triggerId().ifPresent(id -> triggerIds.put(run.ownerToken(), id));
    }

    Work startRun(Host node, GuardedCommand command, GuardTerm first) {
        String job = requireNonNull(command.environment().get("INDEXER_ID"));
        String token = requireNonNull(command.environment().get("INDEXER_LOCK_OWNER"));
        Work work = new Work(world, Work.Kind.RUN, List.of(job), exclusion.locksOf(job), node, token, first);
        work.triggerId = triggerIds.getOrDefault(token, "");
        work.unknownJobs = configuration().indexers().keySet().stream()
                .filter(other -> liveNodes().stream().anyMatch(own -> own.host.equals(node) && !own.has(other)))
                .toList();
        pauses.started(job, node);
        if (healthy && !dueRuns.needsRun(job)) {
            facts.fault("healthy fleet ran a slot or trigger twice", work);
        }
        started(work);
        boolean isFlaky = !healthy && world.dice("quality of " + job).chance(0.4);
        Dice dice = world.diceOfPeriod("run of " + job, 5 * SECOND);
        long length = 50 * MS + dice.upTo(dice.chance(0.2) ? SECOND : setup.longestRun(job));
        work.endAfter(length, isFlaky && dice.chance(0.7) ? Work.Outcome.FAILED : Work.Outcome.SUCCEEDED);
        return work;
    }

    void started(Work work) {
        exclusion.started(work);
        facts.works.add(work);
        work.onExit(() -> exited(work));
    }

    private void exited(Work work) {
        facts.count("ended: " + work.kind + " " + work.outcome);
        String job = work.jobs.get(0);
        if (work.stoppedByOperator()) {
            return;
        }
        if (work.outcome == Work.Outcome.FAILED && work.countsFor(job)) {
            dueRuns.add(job, DueRunCheck.Cause.FAILURE, world.now(), "");
        }
        boolean once = (work.isRunOf(job) && isAtMostOnce(job)) || !work.slotId.isEmpty();
        work.abandoned = once && work.outcome == Work.Outcome.KILLED;
        if (work.abandoned || (work.kind == Work.Kind.DEPLOYMENT && work.outcome != Work.Outcome.SUCCEEDED)) {
            problems.expectMessage(work);
        }
    }

    /**
     * A successful run is repeated if its node could not record it, so dependent runs become due only at the release.
     */
    void released(CoordinatorEvent.Released event) {
        facts.withToken(event.run().ownerToken()).ifPresent(work -> released(work, event.succeeded()));
    }

    void slotRunReleased(Work work, Exec.Result result) {
        released(work, result.equals(new Exec.Result.Ended(0, /* leaseLost= */ false)));
    }

    private void released(Work work, boolean succeeded) {
        work.releasedAt = world.now();
        if (work.outcome == Work.Outcome.SUCCEEDED && succeeded && !work.stoppedByOperator()) {
            jobs().stream()
                    .filter(job -> settings(job).policy().after().contains(work.jobs.get(0)))
                    .forEach(job -> dueRuns.add(job, DueRunCheck.Cause.DEPENDENT, work.endedAt, ""));
        }
    }
}
