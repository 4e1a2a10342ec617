package io.github.indexercoordinator.chaos;

import io.github.indexercoordinator.chaos.DisruptionChecker.Finding;
import io.github.indexercoordinator.chaos.DisruptionChecker.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Runs real nodes under random faults, and then checks what their commands have recorded. Exits with 0 if there was no
 * violation. The seed selects the faults and their times, but process timing is not replayed.
 */
public final class Chaos {
    private static final Duration SETTLING = Duration.ofSeconds(90);

    private Chaos() {}

    public static void main(String[] args) throws Exception {
        System.exit(play(ChaosOptions.of(args)).isEmpty() ? 0 : 1);
    }

    /** Runs the chaos test and returns the violations. */
    static List<String> play(ChaosOptions options) throws Exception {
        Random random = new Random(options.seed());
        log("seed " + options.seed() + ", for " + options.time().toSeconds() + " s, stores: " + options.stores());
        try (Rig rig = new Rig(options)) {
            Runtime.getRuntime().addShutdownHook(new Thread(rig::close));
            rig.start();
            Triggers triggers = new Triggers(rig, random);
            Faults faults = new Faults(rig, random);
            long from = System.currentTimeMillis() * 1000;
            long end = System.nanoTime() + options.time().toNanos();
            while (System.nanoTime() < end) {
                triggers.sendIfDue();
                faults.injectAndRepairIfDue();
                Thread.sleep(50);
            }
            faults.healAll();
            log("faults: " + faults.summary());
            log("triggers sent: " + triggers.sent() + "; accepted: "
                    + triggers.accepted().stream().distinct().count());
            log("all faults are repaired; waiting for pending runs");
            return report(rig, faults.log(), awaitPendingWork(rig, triggers, from));
        }
    }

    /** Waits for pending runs and cleanup, and returns what is still unfinished at the time limit. */
    private static List<String> awaitPendingWork(Rig rig, Triggers triggers, long from) throws Exception {
        long until = System.currentTimeMillis() * 1000;
        long deadline = System.nanoTime() + SETTLING.toNanos();
        while (true) {
            Checker checker = rig.checker();
            List<String> pending = new ArrayList<>(checker.lostTriggers(triggers.accepted()));
            checker.missingFollowUp().ifPresent(pending::add);
            pending.addAll(checker.lostSlots(from, until));
            pending.addAll(rig.leftovers());
            if (pending.isEmpty() || System.nanoTime() > deadline) {
                return pending;
            }
            Thread.sleep(500);
        }
    }

    private static List<String> report(Rig rig, FaultLog faults, List<String> unfinished) throws IOException {
        Checker checker = rig.checker();
        List<String> violations = new ArrayList<>(checker.unsafeRuns());
        violations.addAll(unfinished);
        checker.noProgress().ifPresent(violations::add);
        log(checker.summary());
        DisruptionChecker disruptions = new DisruptionChecker(checker.runs(), checker.log(), faults);
        violations.addAll(tally("needless kills", disruptions.kills()));
        violations.addAll(tally("repeated trigger ids", disruptions.repeats()));
        violations.forEach(line -> log("VIOLATION: " + line));
        if (violations.isEmpty()) {
            log("PASSED");
        } else {
            Path log = Files.write(Files.createTempFile(Path.of("target"), "chaos-", ".log"), checker.log());
            log("FAILED; the nodes' logs are in " + log);
        }
        return violations;
    }

    /** Prints the number of each verdict, and returns the violations. */
    private static List<String> tally(String name, List<Finding> findings) {
        List<String> violations = texts(findings, Verdict.VIOLATION);
        log("%s: %d (not counted: %d unavoidable, %d under a documented exception)"
                .formatted(
                        name,
                        violations.size(),
                        texts(findings, Verdict.UNAVOIDABLE).size(),
                        texts(findings, Verdict.DOCUMENTED_EXCEPTION).size()));
        return violations;
    }

    private static List<String> texts(List<Finding> findings, Verdict verdict) {
        return findings.stream()
                .filter(finding -> finding.verdict() == verdict)
                .map(Finding::text)
                .toList();
    }

    static void log(String line) {
        System.out.println(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + line);
    }
}
