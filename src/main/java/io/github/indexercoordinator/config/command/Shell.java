package io.github.indexercoordinator.config.command;

import java.util.List;

/** The values of the {@code shell} setting, which decides how a shell line is run. */
public enum Shell {
    /** As under cron: the last command decides the result. */
    SH,
    /** Bash with {@code -eo pipefail}: a failed command ends the line, even inside a pipe. */
    BASH;

    public List<String> command(String line) {
        return this == SH ? List.of("/bin/sh", "-c", line) : List.of("/bin/bash", "-eo", "pipefail", "-c", line);
    }
}
