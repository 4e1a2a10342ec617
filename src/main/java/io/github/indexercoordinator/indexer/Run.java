package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.OnInterrupt;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.ErrorLine;
import io.github.indexercoordinator.event.PrintableText;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.ShortOutput;
import io.github.indexercoordinator.guard.CommandStartException;
import io.github.indexercoordinator.guard.GuardedCommand;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.NativeText;
import io.github.indexercoordinator.guard.OutputLines;
import io.github.indexercoordinator.lock.Grant;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Lease;
import io.github.indexercoordinator.lock.LedgerMemory;
import io.github.indexercoordinator.lock.LockTerms;
import io.github.indexercoordinator.time.Timers;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * One run of a job, from lock-won to released: its plan of commands, its timeout, its output and its result. {@link
 * LeasedWork} keeps the commands under the lease. Used from the job's context.
 */
final class Run implements Lease.Listener {
    private static final Logger LOG = LoggerFactory.getLogger("indexer.output");
    private static final String OUTPUT_CUT =
            "the output was not read to its end, because a process outside the run kept it open or the node was overloaded";

    private final RunStart start;
    private final IndexerSettings settings;
    private final RunResources resources;
    private final RunEvents events;
    private final LedgerMemory memory;
    private final Timers timers;
    private final WorkHost host;
    private final LeasedWork work;
    private final RunPlan plan;
    private final OutputTail tail;
    private final Consumer<String> kept;
    private final Duration begun;
    private final Promise<Void> over = Promise.promise();
    /** Then it counts as if its node had died: what keeps guards from their work would end each repetition, too. */
    private boolean guardFailed;
    /** Why its commands are being ended. */
    private @Nullable RunOutcome stopping;

    private Optional<RunResult> soFar = Optional.empty();
    private Duration worked = Duration.ZERO;
    private Duration toldUntil = Duration.ZERO;
    private Timers.@Nullable Timer nextCommand;
    private Timers.@Nullable Timer timeout;
    private boolean commandRan;
    private boolean finished;

    Run(
            RunStart start,
            Grant grant,
            LockTerms lockTerms,
            LedgerMemory memory,
            IndexerSettings settings,
            RunResources resources,
            RunEvents events,
            Timers timers,
            Executor context) {
        this.start = start;
        this.settings = settings;
        this.resources = resources;
        this.events = events;
        this.memory = memory;
        this.timers = timers;
        host = new WorkHost(
                resources.stores(), resources.database(), timers, resources.clock(), resources.random(), context);
        work = new LeasedWork(lockTerms, grant, memory, settings.killGrace(), host, this);
        // A handler has no exit code to which successCodes could apply.
        plan = settings.hasCommand() ? resources.plans().of(start, settings) : RunPlan.of(List.of(), List.of(0));
        tail = new OutputTail(resources.outputTail());
        kept = resources.outputs().begin(start.id());
        begun = resources.clock().now();
    }

    /** Begins. Completes when the locks are released, or left to run out; never fails. */
    Future<Void> begin() {
        work.startRenewing();
        if (!settings.timeout().isZero()) {
            timeout = timers.after(settings.timeout(), () -> stop(RunOutcome.TIMED_OUT));
        }
        host.onContext(plan.begin(), this::next);
        return over.future()
                .onSuccess(free ->
                        resources.outputs().end(start.id(), start.run().info().origin()));
    }

    /** Ends its commands before their time; the run is owed then. */
    void interrupt() {
        stop(RunOutcome.INTERRUPTED);
        work.limitStopTime();
    }

    /** A store may have forgotten the locks. */
    void renewNow() {
        work.renewNow();
    }

    boolean stopping() {
        return stopping != null || finished;
    }

    /** This run, as the holder of the lock. */
    Holder holder() {
        return new Holder(
                settings.id(),
                run().ownerToken(),
                Optional.of(left()),
                String.join(",", stores()),
                Optional.of(run().info()),
                Optional.of(age()));
    }

    JsonObject status() {
        String trigger = run().info().triggerId();
        return new JsonObject()
                .put("runId", start.id())
                .put("fence", run().fence())
                .put("triggerId", trigger.isEmpty() ? null : trigger)
                .put("remainingMs", left().toMillis());
    }

    private LastRun run() {
        return start.run();
    }

    private Duration left() {
        return work.remaining();
    }

    private List<String> stores() {
        return work.stores();
    }

    private Duration age() {
        return resources.clock().now().minus(begun);
    }

    private void next(AsyncResult<RunPlan.Next> decided) {
        if (decided.failed()) {
            error().setCause(decided.cause()).log("cannot determine the run's next command");
            finish();
        } else if (stopping != null) {
            finish();
        } else if (decided.result() instanceof RunPlan.Next.Command command) {
            if (command.delay().isZero()) {
                launch(command.words());
            } else {
                nextCommand = timers.after(command.delay(), () -> {
                    nextCommand = null;
                    launch(command.words());
                });
            }
        } else if (decided.result() instanceof RunPlan.Next.Done done) {
            soFar = Optional.of(done.result().masked(resources.mask()));
            finish();
        }
    }

    private void launch(List<String> words) {
        work.launch(term -> resources.launcher().launchInBackground(command(words), term, new Output()))
                .onComplete(ending -> {
                    if (ending.succeeded()) {
                        ended(ending.result());
                    } else if (ending.cause() instanceof CommandStartException failure) {
                        notStarted(failure);
                    } else {
                        abandoned(ending.cause());
                    }
                });
    }

    private void notStarted(CommandStartException failure) {
        String message = resources.mask().apply(String.valueOf(failure.getMessage()));
        error().log(message);
        keep(message);
        soFar = Optional.of(RunResult.notStarted(message));
        if (stopping == null) {
            guardFailed = failure.worthRepeating();
            stopping = guardFailed ? RunOutcome.INTERRUPTED : RunOutcome.FAILED;
        }
        finish();
    }

    private Path directory() throws CommandStartException {
        try {
            return Path.of(settings.directory());
        } catch (InvalidPathException e) {
            throw new CommandStartException(NativeText.refusal("the directory of " + settings.id()), e);
        }
    }

    private GuardedCommand command(List<String> words) throws CommandStartException {
        Map<String, String> environment = new HashMap<>(settings.environment());
        String lockKey = resources.lockKey().apply(settings.id());
        environment.putAll(CommandEnvironment.of(settings.id(), run(), lockKey));
        return new GuardedCommand(
                start.id(),
                words,
                Optional.of(directory()),
                environment,
                settings.killGrace(),
                GuardedCommand.Streams.CAPTURED,
                settings.policy().waitForChildren());
    }

    private void ended(GuardedProcess.Ending ending) {
        commandRan = true;
        worked = age();
        soFar = Optional.of(RunResult.of(ending.exitCode()));
        if (ending.killedChildren()) {
            warning().log(ending.killedChildrenWarning());
        }
        if (ending.outputCut()) {
            warning().log(OUTPUT_CUT);
            resources.outputs().markPartial(start.id(), OUTPUT_CUT);
        }
        if (stopping == null && ending.byItself()) {
            host.onContext(plan.ended(ending.exitCode()), this::next);
            return;
        }
        if (stopping == null) { // no stop was requested and the lease is intact, so the guard has died
            guardFailed = true;
            stopping = RunOutcome.INTERRUPTED;
        }
        finish();
    }

    @Override
    public Runnable renewing(String store) {
        return resources.heartbeats().apply(store);
    }

    @Override
    public void renewed(Duration until) {
        // Every store renews by itself; people want to hear of one heartbeat.
        if (until.minus(toldUntil).multipliedBy(2).compareTo(settings.heartbeat()) > 0) {
            toldUntil = until;
            resources.publisher().publish(events.renewed(run(), stores(), left()), false);
        }
    }

    @Override
    public void lost(Lease.Loss how) {
        resources.publisher().publish(events.lost(run(), stores(), how), false);
        boolean first = stopping == null;
        stopping = RunOutcome.LOCK_LOST;
        if (first) {
            end();
        }
    }

    private void stop(RunOutcome why) {
        if (stopping == null && !finished) {
            stopping = why;
            end();
        }
    }

    private void end() {
        if (nextCommand != null) {
            nextCommand.cancel();
            nextCommand = null;
            finish();
        } else {
            work.stop();
        }
    }

    /** Nothing of its commands is alive. From here on the lease is not renewed, and nothing is waited for longer than it lasts. */
    private void finish() {
        close();
        work.finish().compose(safe -> indexChanges()).onSuccess(this::release);
    }

    /** A slow answer must leave time to release the locks before the lease expires. Never fails. */
    private Future<IndexChanges> indexChanges() {
        Future<IndexChanges> asked = plan.indexChanges();
        if (asked.succeeded()) {
            return asked;
        }
        Promise<IndexChanges> answer = Promise.promise();
        Duration patience = left().isNegative() ? Duration.ZERO : left().dividedBy(2);
        Timers.Timer limit = timers.after(patience, () -> answer.tryComplete(IndexChanges.NONE));
        host.onContext(asked, changes -> {
            limit.cancel();
            answer.tryComplete(changes.succeeded() ? changes.result() : IndexChanges.NONE);
        });
        return answer.future();
    }

    private void release(IndexChanges indexes) {
        resources.outputs().close(start.id());
        RunOutcome outcome = outcome();
        String output = outcome.failedOrTimedOut() ? tail.textWithError(errorLine()) : tail.text();
        CoordinatorEvent.Released result = events.released(
                run(),
                stores(),
                outcome,
                soFar,
                worked,
                age(),
                Optional.of(output).filter(text -> !text.isEmpty() && !outcome.succeeded()),
                work.killedChildren());
        String detail = outcome.equals(RunOutcome.FAILED)
                ? soFar.flatMap(RunResult::detail).orElse("")
                : "";
        long now = resources.wallClock().millis();
        LastRun end = guardFailed ? run().execEnded(outcome, now) : run().ended(outcome, detail, now);
        LastRun ended = outcome.completed() && !outcome.succeeded() ? end.withError(why(outcome)) : end;
        Settlement settlement =
                settle(ended, outcome).with(indexes, ended, resources.peers().dependentsOf());
        CoordinatorEvent event = settlement.addTo(result);
        work.release(ended, settlement.change(), events.announcement(run(), event))
                .onSuccess(announced -> {
                    resources.publisher().publish(event, announced);
                    over.complete();
                });
    }

    private Settlement settle(LastRun ended, RunOutcome outcome) {
        if (outcome.succeeded()) {
            return Settlement.ofSuccess(ended, resources.peers().dependentsOf().apply(settings.id()));
        }
        if (outcome.completed()) {
            long now = memory.storeClockMicros(resources.clock().now());
            return Settlement.ofFailure(ended, settings.policy().retries(), memory.ledger(), now);
        }
        return commandRan && settings.policy().onInterrupt() == OnInterrupt.FAIL
                ? Settlement.ofAbandoned(ended)
                : Settlement.ofHandoff(ended);
    }

    /** What a command has said before somebody killed it tells nothing. */
    private String why(RunOutcome outcome) {
        String line = errorLine();
        return soFar.filter(result -> outcome.equals(RunOutcome.FAILED))
                .map(result -> result.detail()
                        .or(result::signal)
                        .orElse(line.isEmpty() ? "exit code " + result.exitCode() : line))
                .orElse(line);
    }

    private String errorLine() {
        return ErrorLine.of(resources.outputs().of(start.id()).orElse(""));
    }

    private RunOutcome outcome() {
        if (stopping != null) {
            return stopping;
        }
        return soFar.filter(RunResult::succeeded).isPresent() ? RunOutcome.SUCCEEDED : RunOutcome.FAILED;
    }

    private void abandoned(Throwable cause) {
        close();
        String fault = settings.hasCommand()
                ? "cannot confirm that all of the command's processes have exited"
                : "the handler has not stopped, and may overlap with a run on another node";
        error().addKeyValue("reason", cause.getMessage()).log(fault + "; its lock is left to expire");
        over.complete();
    }

    private void close() {
        finished = true;
        if (timeout != null) {
            timeout.cancel();
        }
    }

    private LoggingEventBuilder warning() {
        return LOG.atWarn().addKeyValue("indexer", settings.id()).addKeyValue("run", start.id());
    }

    private LoggingEventBuilder error() {
        return LOG.atError().addKeyValue("indexer", settings.id()).addKeyValue("run", start.id());
    }

    /** Masks and distributes a command's output. Called on the thread that reads it. */
    private final class Output implements OutputLines.Receiver {
        @Override
        public void accept(String line) {
            String masked = masked(line);
            keep(masked);
            plan.heard(line);
            if (resources.outputs().logged()) {
                LOG.atInfo()
                        .addKeyValue("indexer", settings.id())
                        .addKeyValue("run", start.id())
                        .log(masked);
            }
        }

        @Override
        public void unfinished(String line) {
            resources.outputs().setUnfinished(start.id(), () -> {
                String text = PrintableText.withoutColors(line).replaceFirst("\\e[\\[0-9;:]*\\z", "");
                return masked(text.substring(0, maskableLength(text)));
            });
        }

        @Override
        public int maskableLength(String unfinished) {
            return resources.outputs().maskableLength(unfinished);
        }

        /** Readers remove color codes and apply carriage returns, which can join the pieces of a secret. */
        private String masked(String line) {
            String masked = resources.mask().apply(line);
            return maskedIfRevealing(maskedIfRevealing(masked, PrintableText::withoutColors), ShortOutput::overwritten);
        }

        private String maskedIfRevealing(String line, UnaryOperator<String> display) {
            String shown = display.apply(line);
            String masked = shown.equals(line) ? line : resources.mask().apply(shown);
            return masked.equals(shown) ? line : masked;
        }
    }

    private void keep(String line) {
        tail.add(ShortOutput.overwritten(line));
        kept.accept(line);
    }
}
