package io.github.indexercoordinator.cli.exec;

import io.github.indexercoordinator.cli.client.CommandLoop;
import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.RelayedGuard;
import io.github.indexercoordinator.time.BootClock;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * A command of {@code exec} that runs already, and whose node has gone: the small process that has started its guard speaks on our standard
 * input and listens on our standard output.
 *
 * @param loop where everything of this runs
 */
record RelayedExec(BootClock clock, CommandLoop loop) {
    GuardedProcess attach(String owner, GuardTerm first, Consumer<String> signals) {
        RelayedGuard guard = new RelayedGuard(System.out::println, clock);
        guard.attach(owner, first, signals);
        DaemonThreads.start("relay", () -> read(guard));
        return guard;
    }

    private void read(RelayedGuard guard) {
        try {
            BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String said = line;
                loop.hop(() -> guard.onLine(said));
            }
        } catch (IOException closed) {
            // As if it had ended.
        }
        loop.hop(guard::onDisconnect);
    }
}
