package io.github.indexercoordinator.config;

import java.time.Instant;
import java.util.List;

/**
 * How a node's active configuration differs from its file after the last reload.
 *
 * @param since when the difference first appeared
 * @param errors why the file was rejected, without secrets; empty if it was accepted
 * @param restartRequired the changed keys that take effect only after a restart
 */
public record ReloadStatus(Instant since, List<String> errors, List<String> restartRequired) {
    /** The node uses everything in the file that it read last. */
    public static final ReloadStatus APPLIED = new ReloadStatus(Instant.EPOCH, List.of(), List.of());
}
