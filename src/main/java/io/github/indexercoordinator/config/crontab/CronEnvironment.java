package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.EnvFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The environment that the local cron gives to its commands, apart from the crontab's own variables.
 *
 * @param path applies if the crontab sets no {@code PATH}
 * @param systemVariables the names in {@code /etc/environment}; empty if this user cannot read that file
 * @param worksAsEnvFile whether a job would get the same values from that file as an {@code envFile}, whose syntax
 *     differs from PAM's
 */
public record CronEnvironment(
        String path, Optional<List<String>> systemVariables, boolean worksAsEnvFile, PamUmask umask) {
    private static final String CLASSIC_PATH = "/usr/bin:/bin";

    private static final String SERVICE_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /** Additional directories that some versions of cron search, in the order of cronie 1.7. */
    private static final List<String> FURTHER_DIRECTORIES =
            List.of("/usr/sbin", "/sbin", "/usr/local/sbin", "/usr/local/bin", "/snap/bin");

    /** The systemd unit files of cron, with the highest precedence first. */
    private static final List<String> UNIT_FILES = List.of(
            "etc/systemd/system/cron.service.d/override.conf",
            "etc/systemd/system/cron.service",
            "usr/lib/systemd/system/cron.service",
            "lib/systemd/system/cron.service");

    /**
     * Reads cron's environment from the system's files.
     *
     * @param cronieService the name of cronie's PAM service; empty for Debian's cron
     */
    static CronEnvironment of(SystemFiles files, Optional<String> cronieService) {
        Optional<Map<String, String>> variables = readVariables(files);
        String path = CLASSIC_PATH;
        if (cronieService.isEmpty() && inheritsPath(files)) {
            path = withoutVariables(variables.orElse(Map.of()).getOrDefault("PATH", SERVICE_PATH));
        }
        return new CronEnvironment(
                path,
                variables.map(all -> List.copyOf(all.keySet())),
                variables.equals(EnvFile.preview(files.root().resolve("etc/environment"))),
                PamUmask.of(cronieService.orElse("cron"), files));
    }

    /**
     * The PATH of imported jobs: cron's, followed by the other standard directories, so that a crontab from a different
     * system still finds its programs.
     */
    String pathOfJobs() {
        List<String> directories = new ArrayList<>(List.of(path.split(":", -1)));
        directories.addAll(FURTHER_DIRECTORIES.stream()
                .filter(directory -> !directories.contains(directory))
                .toList());
        return String.join(":", directories);
    }

    private static Optional<Map<String, String>> readVariables(SystemFiles files) {
        try {
            return Optional.of(PamEnvironment.parse(files.read("etc/environment")));
        } catch (NoSuchFileException missing) {
            return Optional.of(Map.of());
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /**
     * Whether cron's commands get their PATH from PAM. Since 22.04, Ubuntu starts cron with {@code -P}, which has that
     * effect.
     */
    private static boolean inheritsPath(SystemFiles files) {
        Optional<String> command = UNIT_FILES.stream()
                .flatMap(unit -> files.settings(unit).stream())
                .filter(line -> line.matches("ExecStart\\h*=.+"))
                .findFirst();
        if (command.isPresent()) {
            return command.get().matches(".*\\h-[a-z]*P.*");
        }
        return files.settings("etc/os-release").stream().anyMatch(line -> line.matches("ID(_LIKE)?=.*ubuntu.*"));
    }

    /**
     * Removes the PATH entries that contain a variable, which a job's {@code env} would reject. PAM does not expand an
     * entry such as {@code $PATH}, so cron finds nothing in it anyway.
     */
    private static String withoutVariables(String path) {
        return Stream.of(path.split(":", -1))
                .filter(directory -> !directory.contains("$"))
                .collect(Collectors.joining(":"));
    }
}
