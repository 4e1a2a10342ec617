package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;
import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.MaskFile;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.config.WhenBusy;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.event.FanOutPublisher;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedCommand;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.indexer.Exec;
import io.github.indexercoordinator.indexer.JobPeers;
import io.github.indexercoordinator.indexer.JobWorker;
import io.github.indexercoordinator.indexer.LockTarget;
import io.github.indexercoordinator.indexer.RunOutputs;
import io.github.indexercoordinator.indexer.RunPermits;
import io.github.indexercoordinator.indexer.RunPlans;
import io.github.indexercoordinator.indexer.RunResources;
import io.github.indexercoordinator.indexer.RunTracker;
import io.github.indexercoordinator.indexer.WorkHost;
import io.github.indexercoordinator.indexer.followup.FollowUpLoop;
import io.github.indexercoordinator.indexer.followup.PendingRunWatch;
import io.github.indexercoordinator.lock.LedgerMemory;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.store.LedgerCache;
import io.github.indexercoordinator.store.link.DatabaseSessions;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.Timers;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A simulated node that runs the production classes and can be killed or frozen. Each start begins a new <i>life</i>,
 * with new instances of those classes.
 */
final class Node {
    static final Duration KILL_GRACE = Duration.ofMillis(50);

    final Fleet fleet;
    final List<Link> links = new ArrayList<>();
    long frozenUntil;
    boolean dead;
    boolean draining;

    /** The duration of this node's commands, in µs; random if 0. */
    long runLength;

    /** How long the statement of a stopped command lasts; random if 0. */
    long statementLength;

    private long freezing;
    private long stalling;
    private final int id;
    private final World world;
    private final Checker checker;
    private final Set<Server> subscribed = new HashSet<>();
    private final Map<Server, Long> lastDelivery = new HashMap<>();
    private final Map<Server, Integer> subscriptions = new HashMap<>();
    /** The ledger memory of execs, by life and job. */
    private final Map<String, LedgerMemory> execMemories = new HashMap<>();

    /** The commands that this node has started as the first attempt of a run, and whose runs it has not released. */
    private final List<Command> unreleased = new ArrayList<>();

    private final List<Exec> execs = new ArrayList<>();
    private Map<String, JobWorker> indexers = Map.of();
    private int life;
    private int tokens;

    Node(int id, World world, Fleet fleet, List<Server> servers, Tenures tenures, Checker checker) {
        this.id = id;
        this.world = world;
        this.fleet = fleet;
        this.checker = checker;
        servers.forEach(server -> links.add(new Link(world, this, server, tenures)));
    }

    int id() {
        return id;
    }

    int life() {
        return life;
    }

    void after(long delay, Runnable action) {
        int now = life;
        world.after(delay, () -> run(now, action));
    }

    /**
     * Runs an action in the given life of the node. The action is dropped if that life has ended, and delayed while the
     * node is frozen.
     */
    void run(int in, Runnable action) {
        if (!dead && in == life) {
            if (frozenUntil > world.now()) {
                world.at(frozenUntil, () -> run(in, action));
            } else {
                action.run();
            }
        }
    }

    void freeze(long time) {
        frozenUntil = Math.max(frozenUntil, world.now() + time);
    }

    /**
     * Freezes the node after it sends its next store command. The node must not mistake the delayed reply for a recent
     * one.
     */
    void freezeAtNextCommand(long time) {
        freezing = time;
    }

    void freezeAtNextLockWrite(long time) {
        stalling = time;
    }

    void sentLockWrite() {
        if (stalling > 0) {
            freeze(stalling);
            stalling = 0;
        }
    }

    void sent() {
        if (freezing > 0) {
            freeze(freezing);
            freezing = 0;
        }
    }

    void start() {
        dead = false;
        draining = false;
        life++;
        execs.clear();
        links.forEach(Link::processStarted);
        Map<String, JobWorker> workers = new HashMap<>();
        RunResources resources = resources();
        for (String indexer : Schedule.INDEXERS) {
            int now = life;
            workers.put(indexer, new JobWorker(settings(indexer), resources, timers(), task -> run(now, task)));
        }
        indexers = workers;
        links.stream()
                .map(Link::server)
                .filter(server -> server.publishesEvents)
                .forEach(this::unsubscribed);
        workers.values().forEach(JobWorker::start);
        if (fleet.followsUp()) {
            LockOperations locks = new LockOperations(stores());
            List<IndexerSettings> jobs =
                    Schedule.INDEXERS.stream().map(this::settings).toList();
            new FollowUpLoop(
                            NodeProfile.withoutHandlers("n" + id),
                            new LedgerCache(locks, clock()),
                            locks,
                            trigger -> indexer(trigger.job()).trigger(trigger, decision -> {}),
                            timers(),
                            wallClock(),
                            Duration.ofSeconds(3))
                    .watch(jobs);
            if (fleet.redis() == 0) {
                new PendingRunWatch(
                                NodeProfile.withoutHandlers("n" + id),
                                () -> jobs,
                                new LedgerCache(locks, clock()),
                                job -> indexer(job).onLedgerChanged(),
                                timers())
                        .start();
            }
        }
        running().filter(this::survivesRestart).toList().forEach(this::resume);
        if (fleet.expiresEarly()) {
            unreleased.forEach(this::expireEarly);
        }
        unreleased.clear();
    }

    /** Frees the locks of a run of the previous life, once its command has exited. */
    private void expireEarly(Command old) {
        if (old.isRunning()) {
            after(100 * MS, () -> expireEarly(old));
            return;
        }
        new LockOperations(stores())
                .expire(settings(old.indexer).lockNames(), old.token)
                .onSuccess(everywhere -> {
                    world.trace("EXPIRED %s early", old.token);
                    indexers.values().forEach(worker -> worker.onLockExpired(old.indexer, old.token));
                    if (!everywhere) {
                        after(1000 * MS, () -> expireEarly(old));
                    }
                });
    }

    /** Runs an {@code exec} on this node, under the locks of a job. */
    void exec(String indexer) {
        run(life, () -> exec(indexer, Optional.empty(), this::launch));
    }

    /** Runs an {@code exec}, and kills the node at this time after the command has started. */
    void execAndRestart(String indexer, long killAfter, long downtime) {
        run(
                life,
                () -> exec(indexer, Optional.empty(), (command, term, output) -> {
                    after(killAfter, () -> dieFor(downtime));
                    return launch(command, term, output);
                }));
    }

    private void resume(Command survivor) {
        exec(survivor.indexer, Optional.of(survivor.token), (command, term, output) -> {
            checker.resumed(survivor, Long.parseLong(command.environment().getOrDefault("INDEXER_FENCE", "0")));
            survivor.reattach(term);
            return survivor;
        });
    }

    /** Kills the node, unless it is dead already, and starts it again after this time. */
    void dieFor(long downtime) {
        if (!dead) {
            checker.fault();
            world.trace("EXIT of node %d", id);
            die();
            world.after(downtime, this::start);
        }
    }

    /** Shuts the node down gracefully and restarts it. Runs are interrupted after {@code wait} µs. */
    void drain(long wait) {
        after(0, () -> {
            if (draining) {
                return;
            }
            draining = true;
            after(wait, () -> indexers.values().forEach(JobWorker::interrupt));
            if (fleet.limitsStop()) {
                after(wait + Fleet.TTL / 2, () -> indexers.values().forEach(JobWorker::abandonStatements));
            }
            Future.join(indexers.values().stream().map(JobWorker::drain).toList())
                    .compose(drained -> Future.join(
                            indexers.values().stream().map(JobWorker::stop).toList()))
                    .onSuccess(stopped ->
                            dieFor(world.dice("downtime " + id + " " + life).upTo(3000 * MS)));
        });
    }

    private boolean survivesRestart(Command command) {
        return command.exec && fleet.resumes();
    }

    private Stream<Command> running() {
        return checker.commands().filter(command -> command.node == this && command.isRunning());
    }

    private void exec(String indexer, Optional<String> resumed, CommandLauncher launcher) {
        int now = life;
        IndexerSettings terms = settings(indexer);
        LockTarget target = new LockTarget(
                terms.lockNames(), "", LockTarget.LeaseTerms.of(terms), Duration.ZERO, Map.of(), List.of(0), List.of());
        Duration timeout = Duration.ofSeconds(20);
        Exec exec = new Exec(
                new Exec.Order(target, timeout, timeout, RunInfo.exec("n" + id), resumed.isPresent()),
                new WorkHost(stores(), database(), timers(), clock(), world.random, task -> run(now, task)),
                execMemories.computeIfAbsent(now + indexer, first -> new LedgerMemory()),
                wallClock(),
                () -> resumed.orElseGet(this::token),
                (run, first) -> launcher.launch(target.command(run, List.of("true")), first, line -> {}));
        execs.add(exec);
        exec.run().onComplete(ended -> {
            execs.remove(exec);
            world.trace("  exec %s", ended);
        });
    }

    private InstantSource wallClock() {
        return () -> Instant.ofEpochMilli(world.now() / MS);
    }

    void die() {
        dead = true;
        running().filter(command -> !survivesRestart(command)).forEach(Command::orphaned);
    }

    JobWorker indexer(String name) {
        return requireNonNull(indexers.get(name));
    }

    private IndexerSettings settings(String indexer) {
        return new IndexerSettings(
                indexer,
                List.of("true"),
                "/",
                Duration.ZERO,
                Duration.ofMillis(Fleet.TTL / MS),
                Duration.ofMillis(Fleet.HEARTBEAT / MS),
                Duration.ofMillis(50),
                KILL_GRACE,
                Map.of(),
                List.of("g"),
                fleet.queue() ? WhenBusy.QUEUE : WhenBusy.SKIP,
                List.of(),
                0,
                fleet.policy(indexer, id));
    }

    private RunResources resources() {
        EventJson json = new EventJson("n" + id);
        return new RunResources(
                "n" + id,
                stores(),
                this::launch,
                clock(),
                wallClock(),
                publisher(json),
                json,
                store -> () -> {},
                this::token,
                world.random,
                indexer -> indexer,
                Duration.ofHours(12),
                fleet.redis() > 0,
                0,
                new RunOutputs(clock()),
                new Redactor(),
                anyJob -> CompletableFuture.completedFuture(MaskFile.NONE),
                database(),
                RunPlans.ONE_COMMAND,
                RunTracker.NONE,
                peers(),
                /* hostIsClosing= */ () -> false);
    }

    private Optional<DatabaseSessions> database() {
        return fleet.leavesStatements() ? Optional.of(new Database(checker, fleet)) : Optional.empty();
    }

    private JobPeers peers() {
        JobPeers none = JobPeers.none();
        return new JobPeers(
                fleet.followsUp() ? new RunPermits(() -> 1) : none.permits(),
                job -> fleet.followsUp() && job.equals("a") ? List.of("b") : List.of(),
                none.liveNodes(),
                none.youngerNodeMayRun(),
                none.recentNodes(),
                none.nodesWithAllStores(),
                job -> Optional.of("mysql").filter(store -> fleet.needsMysqlLease()));
    }

    private EventPublisher publisher(EventJson json) {
        List<EventPublisher> all = new ArrayList<>();
        all.add((event, publishedByStore) -> {
            if (event instanceof CoordinatorEvent.Skipped skipped && skipped.reason() == SkipReason.GIVEN_UP) {
                checker.givenUp(skipped.indexerId());
            } else if (event instanceof CoordinatorEvent.Released released) {
                checker.policies.released(released);
                checker.commands()
                        .filter(run -> run.token.equals(released.run().ownerToken()))
                        .forEach(run ->
                                run.reportedAsCutShort = released.outcome().isCutShort());
                unreleased.removeIf(run -> run.token.equals(released.run().ownerToken()));
            }
        });
        links.stream().filter(Link::publishesEvents).forEach(link -> all.add(new Publisher(json, link)));
        return new FanOutPublisher(all);
    }

    LockStores stores() {
        List<LockStores.Member> members = links.stream()
                .map(link -> new LockStores.Member(
                        link, fleet.required() && !link.publishesEvents(), Duration.ofMillis(Fleet.TIMEOUT / MS)))
                .toList();
        return new LockStores(members, fleet.quorum());
    }

    BootClock clock() {
        return () -> Duration.ofMillis(world.now() / (10 * MS) * 10);
    }

    String token() {
        return "n%d:%d:%d%015d".formatted(id, life, id, tokens++);
    }

    Timers timers() {
        return (delay, action) -> {
            boolean[] cancelled = {false};
            long millis = Math.max(1, delay.plusNanos(999_999).toMillis());
            after(millis * MS, () -> {
                if (!cancelled[0]) {
                    action.run();
                }
            });
            return () -> cancelled[0] = true;
        };
    }

    GuardedProcess launch(GuardedCommand command, GuardTerm first, Consumer<String> output)
            throws CommandStartException {
        if (clock().now().compareTo(first.stopAt()) >= 0) {
            throw CommandStartException.mishap("its time has passed");
        }
        Map<String, String> environment = command.environment();
        Command started = new Command(
                world,
                this,
                environment.getOrDefault("INDEXER_ID", ""),
                environment.getOrDefault("INDEXER_LOCK_OWNER", ""),
                Long.parseLong(environment.getOrDefault("INDEXER_FENCE", "0")),
                command.streams() == GuardedCommand.Streams.INHERITED,
                first);
        started.triggerId = environment.getOrDefault("INDEXER_TRIGGER_ID", "");
        checker.started(started);
        started.port = (int) checker.commands().count();
        if (!started.exec && "1".equals(environment.get("INDEXER_ATTEMPT"))) {
            unreleased.add(started);
        }
        return started;
    }

    // Subscriptions and received messages

    void unsubscribed(Server server) {
        reconnectAt(server, world.now() + world.upTo(800 * MS));
    }

    /**
     * Drops the subscription now. Reconnect attempts start at {@code time} and repeat until the server is reachable.
     */
    void reconnectAt(Server server, long time) {
        run(life, this::storeDown);
        subscribed.remove(server);
        int attempt = subscriptions.merge(server, 1, Integer::sum);
        after(time - world.now(), () -> subscribe(server, attempt));
    }

    private void storeDown() {
        indexers.values().forEach(JobWorker::onStoreDown);
        execs.forEach(Exec::renewNow);
    }

    Link link(Server server) {
        return links.stream()
                .filter(link -> link.server() == server)
                .findFirst()
                .orElseThrow();
    }

    private int subscription(Server server) {
        return requireNonNull(subscriptions.get(server));
    }

    private void subscribe(Server server, int attempt) {
        if (attempt != subscription(server)) {
            return;
        }
        if (link(server).cut() || !server.isResponding()) {
            if (!link(server).confirmedDown) {
                world.trace("  n%d finds %s down", id, server.name);
                link(server).confirmedDown = true;
                storeDown();
            }
            after(200 * MS, () -> subscribe(server, attempt));
            return;
        }
        link(server).confirmedDown = false;
        execs.forEach(Exec::renewNow);
        subscribed.add(server);
        indexers.values().forEach(worker -> worker.onReconnected(server.name));
    }

    /** Delivers messages in the order of publication. A message is dropped if the subscription is lost first. */
    private void deliver(Server server, Runnable message) {
        int attempt = subscription(server);
        int now = life;
        long at = Math.max(
                lastDelivery.getOrDefault(server, 0L) + 1,
                world.now() + link(server).delay());
        lastDelivery.put(server, at);
        world.at(
                at,
                () -> run(now, () -> {
                    if (attempt == subscription(server)) {
                        message.run();
                    }
                }));
    }

    void published(Server server, LockEvent event) {
        if (!dead && subscribed.contains(server)) {
            JsonObject json = new JsonObject(event.json());
            deliver(server, () -> indexers.values().forEach(indexer -> indexer.onEvent(json)));
        }
    }

    void published(Server server, SentTrigger asked) {
        if (!dead && subscribed.contains(server)) {
            deliver(server, () -> trigger(asked, true));
        }
    }

    void trigger(SentTrigger asked, boolean broadcast) {
        Trigger trigger = new Trigger(asked.indexer, Optional.ofNullable(asked.id), "test", broadcast);
        asked.deliveries++;
        long receivedAt = world.now();
        indexer(asked.indexer).trigger(trigger, decision -> {
            world.trace(
                    "  n%d answers %s: %s %s",
                    id, asked.indexer, decision.getString("event"), decision.getString("reason", ""));
            asked.answered(this, decision, world.now());
            if (SkipReason.DUPLICATE.label().equals(decision.getString("reason"))) {
                checker.triggers.calledDuplicate(asked);
            } else if (SkipReason.UNAVAILABLE.label().equals(decision.getString("reason"))) {
                checker.triggers.refused(asked, this, receivedAt);
            }
        });
    }

    /**
     * Simulates the Redis publisher. Run events that no store has published with a write are sent separately and in
     * order. Each is retried until the server accepts it.
     */
    private final class Publisher implements EventPublisher {
        private final EventJson json;
        private final Link link;
        private final List<LockEvent> unpublished = new ArrayList<>();

        Publisher(EventJson json, Link link) {
            this.json = json;
            this.link = link;
        }

        @Override
        public void publish(CoordinatorEvent event, boolean publishedByStore) {
            Optional<CoordinatorEvent.Run> run = event instanceof CoordinatorEvent.LockWon won
                    ? Optional.of(won.run())
                    : event instanceof CoordinatorEvent.Released released
                            ? Optional.of(released.run())
                            : Optional.empty();
            if (run.isPresent() && !publishedByStore) {
                String indexer = event.indexer().orElseThrow();
                String text = json.write(event).encode();
                unpublished.add(new LockEvent(run.get().ownerToken(), indexer, event.name(), text, false));
                if (unpublished.size() == 1) {
                    publishNext();
                }
            }
        }

        private void publishNext() {
            LockEvent first = unpublished.get(0);
            link.call(() -> {
                        link.server().publish(first);
                        return true;
                    })
                    .onSuccess(published -> {
                        unpublished.remove(0);
                        if (!unpublished.isEmpty()) {
                            publishNext();
                        }
                    })
                    .onFailure(failure -> after(1000 * MS, this::publishNext));
        }
    }
}
