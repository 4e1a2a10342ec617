package io.github.indexercoordinator.monitor.fleet;

import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.config.ReloadStatus;
import io.github.indexercoordinator.config.host.ServiceAdvice;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reports that a node's active configuration differs from its configuration file. */
public final class ReloadProblems {

    /** The settings that can decide where a node keeps its locks. */
    private static final Set<String> LOCK_LOCATION = Set.of(
            "namespace",
            "lock.keyPrefix",
            "redis.topology",
            "redis.uris",
            "redis.sentinelMaster",
            "mysql.uri",
            "mysql.table",
            "magento.root");

    private ReloadProblems() {}

    /**
     * Adds the {@code reload-failed} and {@code restart-required} checks to a node's local problems.
     *
     * @param ofEnvPhp supplies the {@link EnvPhpProblem}, if any, which then replaces the ordinary
     *     {@code restart-required} problem
     */
    public static void register(LocalProblems problems, LiveConfiguration live, Supplier<Optional<Problem>> ofEnvPhp) {
        String node = live.current().node();
        problems.register(ProblemKind.RELOAD_FAILED, () -> Optional.of(failed(node, live)));
        problems.register(
                ProblemKind.RESTART_REQUIRED,
                () -> Optional.of(
                        ofEnvPhp.get().map(List::of).orElseGet(() -> restartRequired(node, live.reloadStatus()))));
    }

    /**
     * Reports configuration files that were edited without a reload. The problem has the same key as a mismatch that
     * the health rules find for this node, so only one of them is listed.
     */
    public static Problem notLoaded(String node, boolean embedded, Instant since, Instant now) {
        String remedy =
                "To reload, on " + node + ": " + ServiceAdvice.of("reload") + ". A new magento.root needs a restart";
        if (embedded) {
            remedy = "Restart the application on " + node;
        }
        return Problem.warning(
                        ProblemKind.CONFIG_MISMATCH,
                        node,
                        "The configuration files on " + node + " have changed since it loaded them",
                        remedy)
                .withSince(since)
                .withQuiet(now.isBefore(since.plus(AlertDelays.ROLLOUT)));
    }

    /**
     * Reports missing include directories. The problem is quiet (only displayed), because a server may be set up before
     * the application is deployed to it.
     */
    private static List<Problem> missingIncludes(String node, List<Path> directories) {
        if (directories.isEmpty()) {
            return List.of();
        }
        return List.of(Problem.warning(
                        ProblemKind.RELOAD_FAILED,
                        node,
                        node + " has loaded no jobs from "
                                + directories.stream().map(Path::toString).collect(Collectors.joining(", "))
                                + ", which did not exist",
                        "Create it or correct include, then on " + node + ": " + ServiceAdvice.of("reload"))
                .withQuiet(true));
    }

    private static List<Problem> failed(String node, LiveConfiguration live) {
        ReloadStatus status = live.reloadStatus();
        if (status.errors().isEmpty()) {
            return missingIncludes(node, live.current().settings().missingIncludes());
        }
        return List.of(Problem.warning(
                        ProblemKind.RELOAD_FAILED,
                        node,
                        node + " could not reload and keeps its previous configuration: "
                                + Redactor.withoutRejectedValue(status.errors().get(0)),
                        "On " + node + ", run indexer-coordinator config check, correct the file, and reload again")
                .withSince(status.since()));
    }

    /**
     * Reports changed settings that need a restart. The problem is quiet (only displayed), because it is the expected
     * result of a rolling reload that changes such a setting.
     */
    static List<Problem> restartRequired(String node, ReloadStatus status) {
        if (status.restartRequired().isEmpty()) {
            return List.of();
        }
        return List.of(Problem.warning(
                        ProblemKind.RESTART_REQUIRED,
                        node,
                        node + " needs a restart to apply " + String.join(", ", status.restartRequired()),
                        (mayMoveLocks(status) ? RestartAdvice.STOP_ALL + ". " : "") + RestartAdvice.DRAIN + ". On "
                                + node + ": " + ServiceAdvice.of("restart"))
                .withSince(status.since())
                .withQuiet(true));
    }

    static boolean mayMoveLocks(ReloadStatus status) {
        return status.restartRequired().stream().anyMatch(LOCK_LOCATION::contains);
    }
}
