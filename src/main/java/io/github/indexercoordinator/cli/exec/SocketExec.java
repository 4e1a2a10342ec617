package io.github.indexercoordinator.cli.exec;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.NodeClient;
import io.github.indexercoordinator.cli.exec.NodeSocket.Line;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.indexer.ExecMessages;
import io.github.indexercoordinator.indexer.KilledWork;
import io.github.indexercoordinator.indexer.LockTarget;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs {@code exec} when the locks are in the local node's memory. The node holds the locks and sends each deadline, as
 * it does for the launcher's socket client. This process starts its own guard, so the node may belong to another user.
 *
 * @param names the jobs and groups as the user named them
 * @param hints receives what {@code -q} suppresses
 * @param alarms receives the lines for standard error
 */
public record SocketExec(
        Path socket,
        List<String> names,
        LockTarget target,
        CommandLauncher launcher,
        BootClock clock,
        Consumer<String> hints,
        Consumer<String> alarms) {
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    /** Matches the only environment variables that are accepted from the node. */
    private static final Pattern RUN_VARIABLE =
            Pattern.compile("\0(INDEXER_(?:ID|FENCE|ATTEMPT|LOCK_OWNER|TRIGGER_ID))=([\\w.:/@{}-]*)(?=\0)");

    private static final Pattern START_BY = Pattern.compile("\0INDEXER_START_BY=(\\d{1,15})\0");

    /**
     * Blocks until the command has ended, and returns the exit code.
     *
     * @param timeout how long to wait for the node, and for a lock that is held
     * @param refused receives a sentence about the holder, and returns the exit code
     */
    public int run(List<String> command, Duration timeout, ToIntFunction<String> refused) throws Exception {
        Duration start = clock.now();
        try (NodeSocket node = connect(start.plus(timeout))) {
            while (true) {
                node.send("exec " + String.join(" ", names));
                Line reply = node.receive(NodeClient.STALL_TIMEOUT);
                Line deadlines = reply.verb().equals("guard") ? node.receive(NodeClient.STALL_TIMEOUT) : reply;
                Duration waited = clock.now().minus(start);
                if (isExpired(reply) && waited.compareTo(timeout.plus(NodeClient.STALL_TIMEOUT)) < 0) {
                    returnGrant(node);
                    var unused = awaitRelease(node, note -> {});
                } else if (!reply.verb().equals("no")) {
                    return supervise(node, launch(node, reply, deadlines, command));
                } else if (waited.compareTo(timeout) >= 0) {
                    return refused.applyAsInt(reply.text());
                }
                Thread.sleep(RETRY_DELAY.toMillis());
            }
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.UNAVAILABLE,
                    "cannot reach the local node at " + socket + " (" + e.getMessage()
                            + "); with redis.topology: none, exec needs access to the socket of a running node,"
                            + " which opens it only when it starts");
        }
    }

    private NodeSocket connect(Duration deadline) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return new NodeSocket(socket);
            } catch (IOException down) {
                // The JDK reports a denied permission as a BindException.
                if (down instanceof BindException || clock.now().compareTo(deadline) >= 0) {
                    throw down;
                }
            }
            if (attempt == 1) {
                hints.accept("waiting for the local node");
            }
            Thread.sleep(RETRY_DELAY.toMillis());
        }
    }

    /** Whether a grant has arrived with too little of its lease left. */
    private boolean isExpired(Line grant) {
        Matcher limit = START_BY.matcher(grant.text());
        return limit.find() && clock.now().compareTo(centiseconds(limit.group(1))) >= 0;
    }

    /** Reports that nothing was started, so that the node can release a grant at once. */
    private static void returnGrant(NodeSocket node) {
        node.send("refused\nempty 0 ended");
    }

    private GuardedProcess launch(NodeSocket node, Line grant, Line deadlines, List<String> command)
            throws CommandFailure {
        Map<String, String> variables = RUN_VARIABLE
                .matcher(grant.text())
                .results()
                .collect(Collectors.toMap(
                        found -> found.group(1), found -> found.group(2), (first, second) -> first, HashMap::new));
        variables.put("INDEXER_LOCK_KEY", target.lockKey());
        String owner = variables.getOrDefault("INDEXER_LOCK_OWNER", "");
        if (!deadlines.verb().equals("until") || OwnerToken.node(owner).isEmpty()) {
            returnGrant(node);
            throw new CommandFailure(
                    ExitCode.UNAVAILABLE,
                    messages().about("the node at " + socket + " granted no lock: " + deadlines.text()));
        }
        Promise<GuardedProcess> started = Promise.promise();
        Signals.handle(signal -> started.future().onSuccess(process -> process.signal(signal.name())));
        try {
            GuardedProcess process = launcher.launch(
                    target.command(OwnerToken.runId(owner), variables, command), term(deadlines), line -> {});
            started.complete(process);
            return process;
        } catch (CommandStartException notStarted) {
            node.send("empty " + ExecSession.NOT_STARTED);
            throw new CommandFailure(ExecSession.NOT_STARTED, String.valueOf(notStarted.getMessage()));
        }
    }

    private int supervise(NodeSocket node, GuardedProcess process) throws CommandFailure, InterruptedException {
        process.aboutToKillChildren().onSuccess(lingering -> process.killChildren());
        process.ended().onComplete(ended -> node.wakeUp());
        boolean leaseHeld = passOnDeadlines(node, process);
        if (!leaseHeld) {
            process.stop();
        }
        GuardedProcess.Ending ending = process.ended()
                .recover(unproven -> Future.failedFuture(ExecSession.failure(unproven)))
                .await();
        if (!ending.killedPrograms().isEmpty()) {
            node.send("killed " + String.join(" ", ending.killedPrograms()));
        }
        node.send("empty " + ending.exitCode() + (ending.byItself() ? "" : " ended")
                + (ending.killedChildren() ? " children" : ""));
        boolean stored = awaitRelease(node, alarms);
        if (!leaseHeld || !ending.byItself()) {
            throw new CommandFailure(
                    ExitCode.LOCK_LOST,
                    messages()
                            .about(
                                    leaseHeld
                                            ? "the command was stopped, because the lease expired or the guard process was terminated"
                                            : "the lease is lost, because the node has stopped or revoked it; the command was stopped"));
        }
        if (!stored) {
            alarms.accept(messages().resultNotStored());
        }
        List<Integer> successCodes = names.size() == 1 ? target.successCodes() : List.of(0);
        return KilledWork.exitCode(ending, successCodes, target.waitForChildren());
    }

    /** Returns true when the command has ended, and false as soon as the lease is lost. */
    private boolean passOnDeadlines(NodeSocket node, GuardedProcess process) throws InterruptedException {
        while (true) {
            // If the node hangs, the guard stops the command at its last deadline.
            Line line = node.receive(ChronoUnit.YEARS.getDuration());
            if (line.verb().equals("until") && !term(line).stopAt().isZero()) {
                process.extend(term(line));
                node.send("until " + line.text());
            } else if (line.verb().equals("note")) {
                alarms.accept(line.text());
            } else {
                return line.equals(Line.WOKEN);
            }
        }
    }

    private static boolean awaitRelease(NodeSocket node, Consumer<String> notes) throws InterruptedException {
        while (true) {
            Line line = node.receive(NodeClient.STALL_TIMEOUT);
            if (line.verb().equals("note")) {
                notes.accept(line.text());
            } else if (!line.verb().equals("until") && !line.equals(Line.WOKEN)) {
                return line.verb().equals("ok");
            }
        }
    }

    /**
     * Parses an {@code until} line, whose times are centiseconds of the boot clock. A stop time of zero means that the
     * lease is lost.
     */
    private static GuardTerm term(Line deadlines) {
        String[] times = deadlines.text().split(" ", -1);
        return new GuardTerm(centiseconds(times[0]), centiseconds(times[1]));
    }

    private static Duration centiseconds(String number) {
        return Duration.ofMillis(10 * Long.parseLong(number));
    }

    private ExecMessages messages() {
        return new ExecMessages(names);
    }
}
