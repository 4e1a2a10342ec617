package io.github.indexercoordinator.config.crontab;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Cron environments for tests that do not read a host's files. */
public final class CronEnvironments {
    /** A default Debian 12 installation, which has no system variables and does not use {@code pam_umask}. */
    public static final CronEnvironment PLAIN = new CronEnvironment(
            "/usr/bin:/bin",
            Optional.of(List.of()),
            /* worksAsEnvFile= */ false,
            new PamUmask(List.of(), new SystemFiles(Path.of("/"))));

    private CronEnvironments() {}
}
