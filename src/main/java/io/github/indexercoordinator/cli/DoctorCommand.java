package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.LookupTimeoutQuery;
import io.github.indexercoordinator.cli.client.NodeTarget;
import io.github.indexercoordinator.cli.client.StoreSession;
import io.github.indexercoordinator.cli.log.LogSetup;
import io.github.indexercoordinator.config.ApplicationLock;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Redactor;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.Platform;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.magento.MagentoModule;
import io.github.indexercoordinator.monitor.status.TextTable;
import io.github.indexercoordinator.node.doctor.CommandChecks;
import io.github.indexercoordinator.node.doctor.CrontabChecks;
import io.github.indexercoordinator.node.doctor.DoctorReading;
import io.github.indexercoordinator.node.doctor.Finding;
import io.github.indexercoordinator.node.doctor.Finding.Grade;
import io.github.indexercoordinator.node.doctor.JobChecks;
import io.github.indexercoordinator.node.doctor.MagentoChecks;
import io.github.indexercoordinator.node.doctor.PermissionChecks;
import io.github.indexercoordinator.node.doctor.RedisChecks;
import io.github.indexercoordinator.node.doctor.ZoneChecks;
import io.github.indexercoordinator.store.StoreConnections;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi.Style;
import picocli.CommandLine.Option;

/** {@code doctor}: checks the installation and suggests a fix for each problem. */
@Command(
        name = "doctor",
        description = {
            "Checks the installation and suggests a fix for each problem.",
            "It checks the configuration, Redis, MySQL, clocks, nodes, this host, the commands and the crontabs. It changes nothing, except that it creates the table in MySQL if it is missing.",
            "Exit code 0: a node can work. 69: a lock store or a node is down. 78: the setup must be changed. Job problems are warnings."
        })
final class DoctorCommand extends Subcommand implements Callable<Integer> {
    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    DoctorCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        LogSetup.disableConnectionLogging();
        Configuration configuration = root.configuration();
        List<Finding> findings = new ArrayList<>(configuration(configuration));
        DoctorReading.Result stores = stores(configuration);
        findings.addAll(withLookupTimeouts(stores.findings(), configuration));
        if (Platform.isWindows()) {
            findings.addAll(windowsHost(configuration));
        } else {
            findings.addAll(host(configuration, stores));
        }
        print(json ? List.of(json(findings).encode()) : text(findings));
        return exitCode(findings).value();
    }

    private List<Finding> host(Configuration configuration, DoctorReading.Result stores) {
        List<Finding> findings = new ArrayList<>();
        findings.add(guard());
        findings.addAll(ZoneChecks.ofHost(root.host().environment()).of(configuration, Instant.now()));
        findings.addAll(commands(configuration));
        configuration.magento().ifPresent(magento -> {
            findings.add(MagentoChecks.version(magento.root()));
            findings.addAll(
                    MagentoChecks.code(configuration, root.host().environment(), ThisUser.isRoot(), stores.lastRun()));
        });
        findings.addAll(CrontabChecks.ofHost(configuration, root.host().environment()));
        findings.addAll(crontab(configuration));
        return findings;
    }

    /** Reports Windows as a warning and not an error, because Java jobs and client commands work there. */
    private static List<Finding> windowsHost(Configuration configuration) {
        List<Finding> findings = new ArrayList<>();
        findings.add(Finding.warning(
                "host",
                "only Java jobs can run on this host, so commands, crontabs and permissions were not checked",
                Platform.needsLinux("running a command")));
        findings.addAll(JobChecks.ofAlerts(configuration));
        return findings;
    }

    /**
     * Adds the lock stores whose host name the node cannot resolve in time. If there are any, it drops the findings that
     * nodes are down, because the node is running.
     */
    private List<Finding> withLookupTimeouts(List<Finding> known, Configuration configuration) throws Exception {
        NodeTarget node;
        try {
            node = target(null, configuration);
        } catch (CommandFailure malformedUrl) {
            Finding notAsked = Finding.warning(
                    "nodes",
                    "COORDINATOR_NODE is not a valid URL, so doctor cannot ask the node whether it reaches the lock stores",
                    "set it to a URL such as http://web1:8085, or unset it");
            return Stream.concat(known.stream(), Stream.of(notAsked)).toList();
        }
        List<Finding> timeouts = LookupTimeoutQuery.ask(node, configuration).stream()
                .map(problem -> Finding.problem(problem.subject(), problem.summary(), problem.remedy()))
                .toList();
        if (timeouts.isEmpty()) {
            return known;
        }
        return Stream.concat(timeouts.stream(), known.stream().filter(found -> found.grade() != Grade.NODE_DOWN))
                .toList();
    }

    /**
     * Checks the jobs and their commands. The findings are redacted, because the name of a missing program may be a
     * whole shell line that includes passwords.
     */
    private List<Finding> commands(Configuration configuration) {
        Map<String, String> environment = root.host().environment();
        Redactor redactor = new Redactor(configuration, environment);
        String caller = ThisUser.nameOrUid();
        Optional<String> owner = socketOwner(configuration);
        String nodeUser = owner.orElse(caller);
        CommandChecks checks = new CommandChecks(
                environment.getOrDefault("PATH", ""), nodeUser, nodeUser.equals(caller), owner.isEmpty());
        return Stream.concat(
                        checks.of(configuration).stream(), JobChecks.of(configuration, checks.asNodeUser()).stream())
                .map(found -> found.grade() == Grade.OK
                        ? found
                        : new Finding(found.grade(), found.subject(), redactor.redact(found.what()), found.advice()))
                .toList();
    }

    private static Optional<String> socketOwner(Configuration configuration) {
        return configuration.door().map(door -> Path.of(door.socket())).flatMap(socket -> {
            try {
                return Optional.of(
                        FileAccess.to(socket).call(() -> Files.getOwner(socket)).getName());
            } catch (IOException noNode) {
                return Optional.empty();
            }
        });
    }

    private static List<Finding> configuration(Configuration configuration) {
        List<Finding> findings = new ArrayList<>();
        findings.add(Finding.ok(
                "configuration",
                configuration.file() + " is valid: node " + configuration.node() + ", "
                        + configuration.indexers().size()
                        + (configuration.indexers().size() == 1 ? " job" : " jobs") + ", hash "
                        + configuration.hash()));
        findings.addAll(RedisChecks.names(configuration));
        if (configuration.indexers().isEmpty()) {
            findings.add(Finding.warning("configuration", "no jobs are configured", "add them under jobs"));
        }
        Optional<ApplicationLock.Fault> lockFault = configuration.applicationLockFault();
        lockFault.ifPresent(fault -> findings.add(Finding.problem("magento", fault.summary(), fault.remedy())));
        configuration.warnings().stream()
                .filter(warning ->
                        !lockFault.map(ApplicationLock.Fault::message).equals(Optional.of(warning)))
                .forEach(warning -> findings.add(Finding.warning("configuration", warning, "")));
        findings.addAll(PermissionChecks.of(configuration));
        return findings;
    }

    private DoctorReading.Result stores(Configuration configuration) throws Exception {
        if (!StoreConnections.hasSharedStore(configuration)) {
            return new DoctorReading.Result(
                    List.of(Finding.warning(
                            "stores",
                            "locks are kept in the node's memory, so they do not exclude other servers",
                            "configure redis or mysql before adding a second node")),
                    Optional.empty());
        }
        try (StoreSession session = StoreSession.open(configuration, root.host().clock())) {
            return session.askEvenIfDown(
                    servers -> new DoctorReading(configuration, servers.stores(), servers.magento()).read());
        }
    }

    private static List<Finding> crontab(Configuration configuration) {
        if (configuration.magento().isEmpty()
                || configuration.refusesIndexing()
                || configuration.indexers().values().stream().noneMatch(IndexerSettings::updatesViews)) {
            return List.of();
        }
        try {
            List<String> lines =
                    MagentoModule.crontabLines(configuration.magento().get().root());
            return Stream.concat(
                            Stream.of("with this Magento version, run the other cron groups as follows:"),
                            lines.stream())
                    .map(line -> Finding.ok("crontab", line))
                    .toList();
        } catch (IOException e) {
            return List.of(Finding.warning(
                    "crontab",
                    "cannot list Magento's cron groups: " + e.getMessage(),
                    "use one cron:run --group=NAME line for each group except index (docs/reference/magento.md)"));
        }
    }

    private Finding guard() {
        CommandLauncher launcher;
        try {
            launcher = root.host().launchers().create();
        } catch (CommandStartException missing) {
            return Finding.problem("host", String.valueOf(missing.getMessage()), "install it");
        }
        try {
            launcher.checkHost(List.of());
            return Finding.ok("host", "commands can be started and stopped on this host");
        } catch (CommandStartException unfit) {
            return Finding.warning("host", "exec " + unfit.getMessage(), "");
        }
    }

    private static ExitCode exitCode(List<Finding> findings) {
        return findings.stream()
                .map(Finding::grade)
                .max(Comparator.naturalOrder())
                .map(worst -> switch (worst) {
                    case OK, WARNING -> ExitCode.DONE;
                    case PROBLEM -> ExitCode.CONFIGURATION;
                    case NODE_DOWN, SILENT -> ExitCode.UNAVAILABLE;
                })
                .orElse(ExitCode.DONE);
    }

    private static JsonObject json(List<Finding> findings) {
        JsonArray all = new JsonArray();
        findings.forEach(finding -> all.add(new JsonObject()
                .put("grade", finding.grade().label())
                .put("subject", finding.subject())
                .put("what", finding.what())
                .put("advice", finding.advice())));
        return new JsonObject().put("findings", all);
    }

    private List<String> text(List<Finding> findings) {
        TextTable table = new TextTable(coloured());
        for (Finding finding : findings) {
            table.row(
                    grade(finding.grade()),
                    TextTable.Cell.plain(finding.subject()),
                    TextTable.Cell.plain(finding.what()));
            if (!finding.advice().isEmpty()) {
                table.row(
                        TextTable.Cell.plain(""),
                        TextTable.Cell.plain(""),
                        TextTable.Cell.plain("-> " + finding.advice()));
            }
        }
        return table.lines();
    }

    private static TextTable.Cell grade(Grade grade) {
        return switch (grade) {
            case OK -> new TextTable.Cell(grade.label(), Style.fg_green);
            case WARNING -> new TextTable.Cell(grade.label(), Style.fg_yellow);
            case NODE_DOWN, PROBLEM, SILENT -> new TextTable.Cell("error", Style.fg_red);
        };
    }
}
