package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.StoreSession;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.Silences;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.poll.FleetReader;
import io.github.indexercoordinator.monitor.rules.HealthRules;
import io.github.indexercoordinator.monitor.rules.Subjects;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code silence}: mutes the problems of one subject on all nodes for a limited time. */
@Command(
        name = "silence",
        description = {
            "Mutes the problems of a job, node or lock store on all nodes, for a limited time.",
            "They stay visible in status, but send no notifications and do not count in status --check."
                    + " A problem that outlasts the silence is notified again."
        })
final class SilenceCommand extends Subcommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "SUBJECT",
            description = "A job, a node, a lock store, deployment, fleet, cron, or the subject of a current problem.")
    private String subject = "";

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            converter = DurationValue.class,
            description = "The length of the silence, at most 30d.")
    private @Nullable Duration length;

    @Option(names = "--reason", paramLabel = "TEXT", description = "The reason, shown by status.")
    private String reason = "";

    @Option(names = "--clear", description = "End the subject's silence.")
    private boolean clear;

    SilenceCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        if (clear == (length != null) || (clear && !reason.isEmpty())) {
            throw usageError("use either --for DURATION [--reason TEXT], or --clear");
        }
        Configuration configuration = root.configurationForStores();
        Optional<Silences.Order> order = Optional.ofNullable(length).map(time -> order(time, configuration));
        try (StoreSession session = StoreSession.open(configuration, root.host().clock())) {
            FleetSnapshot fleet =
                    session.ask(servers -> new FleetReader(configuration, FleetSources.of(servers.stores()))
                            .read(configuration.indexers().values()));
            List<Problem> problems = HealthRules.evaluate(fleet).problems();
            Optional<String> unknown = Subjects.whyUnknown(subject, fleet, problems);
            if (unknown.isPresent() && !fleet.silences().containsKey(subject)) {
                throw new CommandFailure(ExitCode.USAGE, subject + ": " + unknown.get());
            }
            if (order.isEmpty()) {
                boolean wasSilenced =
                        session.ask(servers -> new Silences(servers.stores().records()).clear(subject));
                say(subject + (wasSilenced ? ": no longer silenced" : ": was not silenced"));
            } else {
                Subjects.sharedWithJob(subject, fleet)
                        .ifPresent(other -> note("warning: this mutes the problems of both the job " + subject + " and "
                                + other + "; rename the job to silence it alone"));
                say(session.ask(servers -> new Silences(servers.stores().records())
                        .set(subject, order.get(), fleet.at())
                        .map(subject + ": silenced for "
                                + TimeText.of(order.get().length()) + kindsIn(problems))));
            }
        }
        return ExitCode.DONE.value();
    }

    private Silences.Order order(Duration time, Configuration configuration) {
        try {
            return new Silences.Order(time, Operator.of(configuration), reason);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    private String kindsIn(List<Problem> problems) {
        List<String> kinds = problems.stream()
                .filter(problem -> problem.subject().equals(subject))
                .map(Problem::kind)
                .toList();
        return kinds.isEmpty() ? "; it has no problem now" : " (" + String.join(", ", kinds) + ")";
    }
}
