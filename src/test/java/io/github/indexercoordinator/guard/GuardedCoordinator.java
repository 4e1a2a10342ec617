package io.github.indexercoordinator.guard;

import io.github.indexercoordinator.guard.GuardedCommand.Streams;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * A separate JVM that runs one command under a guard and renews its lease ten times a second, until the command exits
 * or the test kills the JVM.
 */
final class GuardedCoordinator {
    /** The lease that each renewal grants. */
    static final Duration TTL = Duration.ofSeconds(5);

    /**
     * Printed on standard error once the renewals are scheduled. The first renewal shortens the lease to {@link #TTL}.
     */
    static final String RENEWING = "renewing";

    /** Covers the guard's search for processes, which precedes TERM and is slow on a busy host. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    /** The first lease, which is long because a new JVM on a busy host needs seconds to start working. */
    private static final Duration STARTING = Duration.ofSeconds(20);

    private GuardedCoordinator() {}

    /**
     * Returns a builder for a JVM in its own session, so that its process group can simulate a terminal's foreground
     * group.
     */
    static ProcessBuilder start(String runId, Streams streams, String script) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> line = new ArrayList<>(List.of("setsid", java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        line.addAll(List.of("-cp", System.getProperty("java.class.path"), GuardedCoordinator.class.getName()));
        line.addAll(List.of(runId, streams.name(), script));
        ProcessBuilder builder = new ProcessBuilder(line);
        builder.environment().put("COORDINATOR_SECRET", "s");
        return builder.redirectOutput(new File("/dev/null"));
    }

    public static void main(String[] arguments) throws Exception {
        GuardedCommand command = new GuardedCommand(
                arguments[0],
                List.of("sh", "-c", arguments[2]),
                Optional.empty(),
                Map.of(),
                GRACE,
                Streams.valueOf(arguments[1]),
                Duration.ZERO);
        GuardedProcess process = new GuardLauncher(GuardTools.find(), GuardedShell.CLOCK)
                .launch(command, GuardedShell.in(STARTING, STARTING), GuardedCoordinator::print);
        var unused = Executors.newSingleThreadScheduledExecutor()
                .scheduleAtFixedRate(() -> process.extend(term()), 0, 100, TimeUnit.MILLISECONDS);
        System.err.println(RENEWING);
        System.exit(process.ended().await(1, TimeUnit.HOURS).exitCode());
    }

    private static GuardTerm term() {
        return GuardedShell.in(TTL.minus(GRACE), TTL);
    }

    private static void print(String line) {
        try {
            System.out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
            System.out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
