package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.bench.Contender.Round;
import io.github.indexercoordinator.bench.PeerProcess.Kind;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/**
 * Compares the coordinator with db-scheduler, Quartz and a bare process spawn, using jobs that do nothing. The
 * contenders take turns in each round.
 */
final class PeersPart implements Bench.Part {
    private static final int WARM_UP_SECONDS = 8;
    private static final int ROUNDS = 3;
    /** A round's ratio varies by a third, so a few rounds can show a difference of 10% where there is none. */
    private static final int BASELINE_ROUNDS = 21;

    private static final int ROUND_SECONDS = 3;
    private static final int LATENCY_SAMPLES = 40;

    private final Map<Kind, Contender> contenders = new EnumMap<>(Kind.class);
    private final Map<Kind, List<Round>> rounds = new EnumMap<>(Kind.class);

    @Override
    public void measure(Site site, Report report) throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            for (Kind kind : Kind.values()) {
                Contender contender = contenders.computeIfAbsent(kind, Contender::new);
                contender.start(site, vertx);
                contender.loop(WARM_UP_SECONDS);
            }
            for (int round = 0; round < ROUNDS; round++) {
                for (var contender : contenders.entrySet()) {
                    rounds.computeIfAbsent(contender.getKey(), kind -> new ArrayList<>())
                            .add(contender.getValue().loop(ROUND_SECONDS));
                }
            }
            for (var contender : contenders.entrySet()) {
                report.row(contender.getKey().label, describe(contender.getKey(), contender.getValue()));
            }
            for (Kind ours : List.of(Kind.REDIS, Kind.MYSQL)) {
                List.of(Kind.FETCH, Kind.LOCK_AND_FETCH, Kind.QUARTZ).forEach(peer -> compare(report, ours, peer));
            }
            compare(report, Kind.COMMAND, Kind.SPAWN);
            Optional<Baseline> baseline = Baseline.fromEnvironment();
            if (baseline.isPresent()) {
                for (Kind ours : List.of(Kind.REDIS, Kind.MYSQL, Kind.COMMAND)) {
                    report.row(ours.label + " against the baseline", compare(ours, baseline.get(), site, vertx));
                }
            }
            idleMinute(report);
        } finally {
            contenders.values().forEach(Contender::close);
            vertx.close().await(10, TimeUnit.SECONDS);
        }
    }

    private Samples samples(Kind kind, ToDoubleFunction<Round> figure) {
        return Samples.of(rounds.getOrDefault(kind, List.of()).stream()
                .mapToDouble(figure)
                .toArray());
    }

    private String describe(Kind kind, Contender contender) throws Exception {
        DoubleStream.Builder millis = DoubleStream.builder();
        for (String job : PeerProcess.JOBS.subList(0, LATENCY_SAMPLES)) {
            contender.latency(job).ifPresent(millis);
        }
        Samples latency = Samples.of(millis.build().toArray());
        // Requests are counted in a separate round, because counting slows Redis down.
        Callable<Long> requests = contender.countRequests();
        double runs = (double) contender.loop(1).runs();
        return "latency %.1f ms (p95 %.1f); %s runs/s; per run %s ms of CPU and %.1f requests; %d triggers skipped"
                .formatted(
                        latency.median(),
                        latency.quantile(0.95),
                        samples(kind, Round::perSecond).spread("%.0f"),
                        samples(kind, Round::cpuMillisPerRun).spread("%.2f"),
                        requests.call() / runs,
                        contender.skippedTriggers());
    }

    private void compare(Report report, Kind ours, Kind peer) {
        report.row(
                ours.label + " against " + peer.label,
                "rate × %.2f, CPU × %.1f"
                        .formatted(
                                samples(ours, Round::perSecond).median()
                                        / samples(peer, Round::perSecond).median(),
                                samples(ours, Round::cpuMillisPerRun).median()
                                        / samples(peer, Round::cpuMillisPerRun).median()));
    }

    /** Starts both sides anew, so that they are equally warm. */
    private static String compare(Kind kind, Baseline baseline, Site site, Vertx vertx) throws Exception {
        try (Contender ours = new Contender(kind);
                Contender theirs = new Contender(kind, baseline)) {
            for (Contender contender : List.of(ours, theirs)) {
                contender.start(site, vertx);
                contender.loop(WARM_UP_SECONDS);
            }
            double[] ratios = new double[BASELINE_ROUNDS];
            for (int round = 0; round < ratios.length; round++) {
                ratios[round] = ours.loop(ROUND_SECONDS).perSecond()
                        / theirs.loop(ROUND_SECONDS).perSecond();
            }
            return "rate × " + Samples.of(ratios).spread("%.2f");
        }
    }

    private void idleMinute(Report report) throws Exception {
        Map<Kind, Callable<String>> results = new EnumMap<>(Kind.class);
        for (var entry : contenders.entrySet()) {
            Contender contender = entry.getValue();
            Callable<Long> requests = contender.countRequests();
            long cpu = contender.cpuMillis();
            results.put(
                    entry.getKey(),
                    () -> requests.call() + " requests, " + (contender.cpuMillis() - cpu) + " ms of CPU");
        }
        TimeUnit.MINUTES.sleep(1);
        for (var result : results.entrySet()) {
            report.row(
                    result.getKey().label + ", an idle minute",
                    result.getValue().call());
        }
    }
}
