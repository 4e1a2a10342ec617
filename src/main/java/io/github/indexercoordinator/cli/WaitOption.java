package io.github.indexercoordinator.cli;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --wait[=DURATION]} option, shared by {@code trigger} and {@code exec}. */
final class WaitOption {
    @Option(
            names = "--wait",
            arity = "0..1",
            fallbackValue = "3650d", // effectively unlimited
            paramLabel = "DURATION",
            preprocessor = AttachedValue.class,
            converter = DurationValue.class,
            description = "Wait for the run to finish (trigger) or for the locks (exec). With DURATION, exit 124"
                    + " after that time.")
    private @Nullable Duration timeout;

    /** How long to wait; empty without {@code --wait}. */
    Optional<Duration> timeout() {
        return Optional.ofNullable(timeout);
    }
}
