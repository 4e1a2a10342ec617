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
 * Attaches to an {@code exec} command that is already running and whose node is gone. The socket client that started
 * the command's guard relays the guard's lines through this process's standard input and output.
 *
 * @param loop the event loop on which the received lines are handled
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
                String received = line;
                loop.hop(() -> guard.onLine(received));
            }
        } catch (IOException closed) {
            // Treat a read error as the end of the input.
        }
        loop.hop(guard::onDisconnect);
    }
}
