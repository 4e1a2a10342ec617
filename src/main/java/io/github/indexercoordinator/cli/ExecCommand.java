package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.node.Servers;
import io.github.indexercoordinator.run.Exec;
import io.github.indexercoordinator.run.LockTarget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Stack;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code exec}: any command under the lock. */
@Command(
        name = "exec",
        customSynopsis = {
            "indexer-coordinator exec [-hqvV] [-c FILE] [--wait[=DURATION]]",
            "         [--conflict-exit-code N] [--all] [--group=GROUP]...",
            "         JOB... -- COMMAND..."
        },
        description = {
            "Runs a command while holding the locks of jobs. Does not need a node.",
            "The command keeps your standard streams, directory and environment, and receives INT, TERM and HUP."
                    + " exec exits with the command's exit code. If the lease is lost, the command is stopped."
                    + " Child processes that outlive the command by more than waitForChildren are killed.",
        })
final class ExecCommand extends Subcommand implements Callable<Integer> {
    @Parameters(
            arity = "0..*",
            paramLabel = "JOB",
            description = "Jobs to lock, together with their groups. Takes all locks or none.")
    private List<String> indexers = List.of();

    @Option(
            names = "--all",
            description = "Deploy: lock every job and group. With --wait, new runs are held back while it waits.")
    private boolean all;

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "Lock a group, so that none of its jobs can run. May be repeated.")
    private List<String> groups = List.of();

    @Option(
            names = "--",
            arity = "0..*",
            hidden = true, // the synopsis shows it as people write it
            parameterConsumer = RestOfLine.class)
    private List<String> command = List.of();

    @Mixin
    private final WaitOption wait = new WaitOption();

    @Option(
            names = "--conflict-exit-code",
            paramLabel = "N",
            description = "Exit code if the lock is already held. Default: 75, or 124 after --wait.")
    private @Nullable Integer conflictExitCode;

    @Option(
            names = "--resume",
            hidden = true,
            description = "Take over the lease with this owner token from the local node.")
    private @Nullable String resumed;

    @Option(
            names = {"-q", "--quiet"},
            description = "Print nothing if the lock is already held or an optional store is down.")
    private boolean quiet;

    ExecCommand(CoordinatorCommand root) {
        super(root);
    }

    @Override
    public Integer call() throws Exception {
        Configuration configuration = root.configuration();
        Exec.Order order = order(configuration);
        if (!Servers.shared(configuration)) {
            throw new CommandFailure(
                    ExitCode.CONFIGURATION,
                    "exec needs a shared lock store, but redis.topology is none; configure Redis or MySQL");
        }
        // Checked first, so that a host that cannot run the command does not take the lock.
        Optional<CommandLauncher> launcher =
                resumed == null ? Optional.of(root.host().launchers().create()) : Optional.empty();
        try (CommandLoop loop = new CommandLoop()) {
            return loop.await(() -> new ExecSession(
                            loop,
                            configuration,
                            order,
                            command,
                            Optional.ofNullable(resumed),
                            launcher,
                            root.host().clock(),
                            this::hint,
                            this::note)
                    .run(this::refused));
        }
    }

    private Exec.Order order(Configuration configuration) throws CommandFailure, InterruptedException {
        if (command.isEmpty()) {
            throw misused("Missing command: exec JOB... -- COMMAND...");
        }
        List<String> names = names(configuration);
        LockTarget target = all ? LockTarget.ofAll(configuration) : LockTarget.of(configuration, names);
        RunKind kind = all ? RunKind.DEPLOYMENT : LockTarget.execKind(configuration, names);
        // A resume waits one TTL at most: by then the guard has killed the command.
        Duration patience = resumed == null ? patience() : target.terms().ttl();
        if (resumed == null && configuration.door().isPresent()) {
            Path socket = Path.of(configuration.door().get().socket());
            patience = new RecoveryWait(socket, root.host().clock())
                    .await(target.named().get(0), patience);
        }
        return new Exec.Order(target, patience, patience, RunInfo.exec(configuration.node(), kind), resumed != null);
    }

    private List<String> names(Configuration configuration) throws CommandFailure {
        List<String> names = new ArrayList<>(NamedIndexers.check(indexers, configuration));
        NamedIndexers.checkGroups(groups, configuration);
        groups.forEach(group -> names.add(IndexerSettings.lockName(group)));
        if (all) {
            names.addAll(configuration.indexers().keySet());
        }
        if (names.isEmpty()) {
            throw misused("Nothing to lock: name a configured job, or use --group=GROUP or --all");
        }
        return names;
    }

    private int refused(Holder holder) {
        hint(HolderText.line(holder));
        ExitCode usual = patience().isZero() ? ExitCode.HELD : ExitCode.ELAPSED;
        return conflictExitCode == null ? usual.value() : conflictExitCode;
    }

    private void hint(String what) {
        if (!quiet) {
            note(what);
        }
    }

    private Duration patience() {
        return wait.patience().orElse(Duration.ZERO);
    }

    /** Takes all words that are left, untouched, options and a further {@code --} included: somebody else's command line. */
    private static final class RestOfLine implements IParameterConsumer {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli's signature
        public void consumeParameters(Stack<String> arguments, ArgSpec option, CommandSpec command) {
            List<String> rest = new ArrayList<>(arguments);
            Collections.reverse(rest);
            arguments.clear();
            option.setValue(rest);
        }
    }
}
