package io.github.indexercoordinator.monitor.notify;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStores;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.poll.PollerBridge;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.store.records.RecordStore;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.testing.FaultyRecordStore;
import io.github.indexercoordinator.testing.ForgetfulRecordStore;
import io.github.indexercoordinator.testing.SilenceableStore;
import io.github.indexercoordinator.testing.VirtualMonitor;
import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Five nodes with real heartbeats and health rules, a mail target and a webhook, in virtual time. Each node's
 * connection to each store can fail. After {@link #start}, the first node is the elected sender.
 */
abstract class OutageFixture {
    private static final Instant START = Instant.parse("2027-01-04T03:00:00Z");
    private static final int POLL_SECONDS = 3;

    private final VirtualTime time = new VirtualTime();
    final InstantSource clock = () -> START.plus(time.now());
    final Map<String, ForgetfulRecordStore> stores = new LinkedHashMap<>();
    final List<Node> nodes = new ArrayList<>();
    final List<Notification> mails = new ArrayList<>();
    final List<Notification> hooks = new ArrayList<>();
    private final Set<String> downStores = new HashSet<>();
    private final Map<String, Duration> restartedAt = new HashMap<>();
    private Duration bootedAt = Duration.ZERO;
    private Setup setup = Setup.REDIS;
    Predicate<Problem> wanted = problem -> true;
    Duration remind = Duration.ofDays(1);
    String settings = "";
    boolean relayDown;

    enum Setup {
        REDIS("redis"),
        MYSQL("mysql"),
        BOTH("redis mysql"),
        REQUIRED_MYSQL("redis mysql"),
        REQUIRED_REDIS("redis mysql"),
        REDLOCK("redis-1 redis-2 redis-3");

        private final String stores;

        Setup(String stores) {
            this.stores = stores;
        }
    }

    /** Creates the stores, but no nodes. */
    void use(Setup chosen) {
        setup = chosen;
        for (String store : names(chosen.stores)) {
            stores.put(store, new ForgetfulRecordStore(this::micros));
        }
    }

    void start(Setup chosen) throws Exception {
        use(chosen);
        startNodes();
        pass(45);
    }

    /** Lets the hosts boot now. Call it before starting nodes. */
    void boot() {
        bootedAt = time.now();
    }

    void startNodes() throws Exception {
        for (int i = 1; i <= 5; i++) {
            startNode("web" + i);
        }
    }

    @CanIgnoreReturnValue
    Node startNode(String name) throws Exception {
        Node node = new Node(name);
        downStores.forEach(node::lose);
        nodes.add(node);
        return node;
    }

    /** Makes stores unreachable for all nodes. In this class, {@code names} is a space-separated list of stores. */
    void stop(String names) {
        downStores.addAll(names(names));
        nodes.forEach(node -> node.lose(names));
    }

    void restore(String names) {
        downStores.removeAll(names(names));
        nodes.forEach(node -> node.regain(names));
    }

    void outage(String names, int seconds) {
        stop(names);
        pass(seconds);
        restore(names);
    }

    /** An outage after which the stores are empty, and grant no lock for one TTL. */
    void restart(String names, int seconds) {
        outage(names, seconds);
        for (String store : names(names)) {
            requireNonNull(stores.get(store)).forget();
            restartedAt.put(store, time.now());
        }
    }

    void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nodes.forEach(Node::tick);
            time.advance(Duration.ofSeconds(1));
        }
    }

    /**
     * Formats each message as its status and the sorted names of the stores that it reports. Other problems are
     * omitted.
     */
    static List<String> outages(List<Notification> messages) {
        return messages.stream()
                .filter(message -> !subjects(message).isEmpty())
                .map(message -> message.status().label() + " " + subjects(message))
                .toList();
    }

    private static String subjects(Notification message) {
        return message.problems().stream()
                .filter(problem -> problem.is(ProblemKind.STORE_DOWN))
                .map(Problem::subject)
                .sorted()
                .collect(Collectors.joining(" "));
    }

    /**
     * Asserts that the webhook has received one outage message per status and store, and that the mail target has
     * received one per status, which covers all of the stores.
     */
    void assertSent(String names, String... statuses) {
        List<String> expectedMails = new ArrayList<>();
        List<String> expectedHooks = new ArrayList<>();
        for (String status : statuses) {
            expectedMails.add(status + " " + sorted(names));
            names(names).forEach(store -> expectedHooks.add(status + " " + store));
        }
        assertThat(outages(mails)).isEqualTo(expectedMails);
        assertThat(outages(hooks)).containsExactlyInAnyOrderElementsOf(expectedHooks);
    }

    private static String sorted(String names) {
        return names(names).stream().sorted().collect(Collectors.joining(" "));
    }

    /** The problems that a webhook receiver considers open, if it identifies problems by kind and subject. */
    Set<Problem.Key> openAtReceiver() {
        Set<Problem.Key> open = new HashSet<>();
        for (Notification message : hooks) {
            for (Problem problem : message.problems()) {
                if (message.status() == Notification.Status.RESOLVED) {
                    open.remove(problem.key());
                } else {
                    open.add(problem.key());
                }
            }
        }
        return open;
    }

    private static List<String> names(String separatedBySpaces) {
        return List.of(separatedBySpaces.split(" "));
    }

    private long micros() {
        return clock.millis() * 1000;
    }

    private record Link(SilenceableStore locks, FaultyRecordStore records) {}

    final class Node {
        private final Map<String, Link> links = new LinkedHashMap<>();
        private final PollerBridge monitor;
        private final List<TargetNotifier> notifiers;
        private Optional<HealthReport> report = Optional.empty();
        private int secondsToPoll;

        private Node(String name) throws Exception {
            List<LockStores.Member> members = new ArrayList<>();
            List<RecordStore> recordStores = new ArrayList<>();
            stores.forEach((store, data) -> {
                Link link =
                        new Link(new SilenceableStore(store, OutageFixture.this::micros), new FaultyRecordStore(data));
                links.put(store, link);
                boolean required = setup == (store.equals("mysql") ? Setup.REQUIRED_MYSQL : Setup.REQUIRED_REDIS);
                members.add(new LockStores.Member(link.locks, required, Duration.ZERO));
                recordStores.add(link.records);
            });
            String yaml = settings + "\nindexers: { feed: {} }";
            if (setup == Setup.REDLOCK) {
                yaml += "\nredis: { topology: redlock, uris: ['redis://a', 'redis://b', 'redis://c'] }";
            }
            int quorum = setup == Setup.REDLOCK ? 2 : 1;
            SharedRecords records = new SharedRecords(recordStores, quorum);
            monitor = VirtualMonitor.poller(
                    new LiveConfiguration(Fleet.configuration(name, yaml)),
                    new LockOperations(new LockStores(members, quorum)),
                    records,
                    () -> time.now().minus(bootedAt),
                    clock);
            Channel mail = new Channel(
                    "mail", "mail", /* readByPeople= */ true, 1, message -> receive(mails, message), Optional.empty());
            Channel hook = new Channel("hook", "hook", 5, message -> receive(hooks, message));
            notifiers = List.of(
                    new TargetNotifier(mail, records, Future::succeededFuture, name, clock),
                    new TargetNotifier(hook, records, Future::succeededFuture, name, clock));
        }

        private Future<Optional<String>> receive(List<Notification> target, Notification message) {
            if (relayDown) {
                return Future.failedFuture("connection refused");
            }
            target.add(message);
            return Future.succeededFuture(Optional.empty());
        }

        private void tick() {
            restartedAt.forEach((store, at) ->
                    requireNonNull(links.get(store)).locks.age = time.now().minus(at));
            if (--secondsToPoll <= 0) {
                report = Optional.of(answer(monitor.evaluate()));
                secondsToPoll = POLL_SECONDS;
            }
            notifiers.forEach(notifier -> notifier.update(report(), wanted, remind));
        }

        HealthReport report() {
            return report.orElseThrow();
        }

        List<Problem> deliveryFaults() {
            return notifiers.stream()
                    .flatMap(notifier -> notifier.problems().stream())
                    .toList();
        }

        void lose(String names) {
            setDown(names, true);
        }

        void setError(String error) {
            links.values().forEach(link -> link.locks.error = error);
        }

        void regain(String names) {
            setDown(names, false);
        }

        private void setDown(String names, boolean down) {
            for (String store : names(names)) {
                Link link = requireNonNull(links.get(store));
                link.locks.unreachable = down;
                link.records.down = down;
            }
            monitor.storesChanged();
            secondsToPoll = 0;
        }

        void stop() {
            nodes.remove(this);
            notifiers.forEach(notifier -> answer(notifier.close()));
            answer(monitor.leave());
        }
    }
}
