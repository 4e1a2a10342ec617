package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Purpose;
import io.github.indexercoordinator.trigger.TriggerSlot;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trigger}: asks for a run, and waits for it when told to. */
@Command(
        name = "trigger",
        description = {
            "Asks the nodes to run indexers. One of them does.",
            "With --wait the exit code says how it ended; of several indexers the first that is not 0 counts."
        })
final class TriggerCommand extends Subcommand implements Callable<Integer> {
    private static final int RANDOM_BYTES = 10;

    @Parameters(arity = "1..*", paramLabel = "INDEXER", description = "Which to run.")
    private List<String> indexers = List.of();

    @Mixin
    private final WaitOption wait = new WaitOption();

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "A name for the request: however often it comes, it leads to one run.")
    private @Nullable String id;

    @Option(
            names = "--slot",
            arity = "0..1",
            fallbackValue = "1m",
            paramLabel = "DURATION",
            preprocessor = AttachedValue.class,
            converter = DurationValue.class,
            description =
                    "All calls within this time (1m, 10m, 1h) are one request: for the same cron line on many servers.")
    private @Nullable Duration slot;

    @Option(
            names = "--node",
            paramLabel = "URL",
            description = "The node to ask when Redis does not respond. Default: $$COORDINATOR_NODE, or this host's.")
    private @Nullable String node;

    @Option(names = "--json", description = "Print the events as JSON, one a line.")
    private boolean json;

    @Option(
            names = {"-q", "--quiet"},
            description = "Say nothing unless it goes wrong: cron mails whatever is printed.")
    private boolean quiet;

    TriggerCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        TriggerRequest request = request();
        Configuration configuration = root.configuration(Purpose.TRIGGER);
        request = request.of(NamedIndexers.check(indexers, configuration));
        NodeTarget target = target(node, configuration);
        try (CommandLoop loop = new CommandLoop()) {
            TriggerSession session = new TriggerSession(
                    loop, configuration, request, target, root.host().clock(), new TriggerReport(this, json, quiet));
            return loop.await(session::run).value();
        }
    }

    private TriggerRequest request() {
        if (id != null && slot != null) {
            throw misused("--id and --slot both name the request; give one of them");
        }
        try {
            return new TriggerRequest(indexers, triggerId(), wait.patience());
        } catch (IllegalArgumentException e) {
            throw misused(String.valueOf(e.getMessage()));
        }
    }

    private String triggerId() {
        if (slot != null) {
            return new TriggerSlot(slot).id(Clock.systemUTC().instant());
        }
        return id != null ? id : randomId();
    }

    private static String randomId() {
        byte[] bytes = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
