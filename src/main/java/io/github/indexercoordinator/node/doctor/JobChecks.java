package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.EnvFile;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.MaskFile;
import io.github.indexercoordinator.config.NodeProfile;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds the settings with which jobs succeed but do the wrong thing, or fail unnoticed. Reads the file system. */
public final class JobChecks {
    private JobChecks() {}

    /**
     * Checks the enabled jobs' env files, mask files and alerts.
     *
     * @param asNodeUser whether this process has the node's access to files
     */
    public static List<Finding> of(Configuration configuration, boolean asNodeUser) {
        List<Finding> findings = new ArrayList<>();
        enabledJobs(configuration).stream()
                .filter(NodeProfile.unknown(configuration.node())::mayRun)
                .flatMap(job -> Stream.concat(ofEnvFiles(job), ofMaskFiles(job, asNodeUser)))
                .distinct()
                .forEach(findings::add);
        findings.addAll(ofAlerts(configuration));
        return findings;
    }

    /** The part of {@link #of} that does not depend on this host. */
    public static List<Finding> ofAlerts(Configuration configuration) {
        List<IndexerSettings> jobs = enabledJobs(configuration);
        if (configuration.notifications().targets().isEmpty()
                && jobs.stream().anyMatch(IndexerSettings::hasSchedule)
                && jobs.stream().noneMatch(job -> job.policy().ping().present())) {
            return List.of(Finding.warning(
                    "alerts",
                    "jobs have schedules, but no failure is reported, because there is no notification target and no ping",
                    "add notify.targets (docs/alerts.md)"));
        }
        return List.of();
    }

    private static List<IndexerSettings> enabledJobs(Configuration configuration) {
        return configuration.indexers().values().stream()
                .filter(job -> job.policy().enabled())
                .toList();
    }

    private static Stream<Finding> ofEnvFiles(IndexerSettings job) {
        try {
            return EnvFile.read(job).warnings().stream()
                    .map(warning -> Finding.warning("command", "envFile " + warning, ""));
        } catch (IOException | InvalidPathException reportedByCommandChecks) {
            return Stream.empty();
        }
    }

    private static Stream<Finding> ofMaskFiles(IndexerSettings job, boolean asNodeUser) {
        MaskFile files = MaskFile.read(job);
        // Operators are often not meant to read these files.
        if (files.wasDenied() && !asNodeUser) {
            return Stream.of(Finding.ok(
                    "command",
                    "the maskFile of " + job.id()
                            + " was not checked, because this user cannot read it; run doctor as the node's user"));
        }
        return files.warnings().stream().map(warning -> Finding.warning("command", "maskFile " + warning, ""));
    }
}
