package io.github.indexercoordinator.cli.text;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The standard output and standard error of a command. */
public interface CommandOutput {
    /** Prints lines unchanged. They must be JSON, or already safe for a terminal. */
    void print(Collection<String> lines);

    /** Prints text on standard output, with color codes removed and control characters escaped. */
    void say(String text);

    /** Prints text on standard error, with color codes removed and control characters escaped. */
    void note(@Nullable String text);
}
