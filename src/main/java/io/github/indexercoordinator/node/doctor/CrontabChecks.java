package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.crontab.CronHost;
import io.github.indexercoordinator.config.crontab.Crontab;
import io.github.indexercoordinator.config.crontab.CrontabFile;
import io.github.indexercoordinator.config.host.FileContent;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Compares this server's crontabs with the jobs. The findings never quote a line, because it may contain a secret. */
public final class CrontabChecks {
    static final String SUBJECT = "cron";
    private static final int TIMEOUT_SECONDS = 5;

    private final CronHost host;
    private final CrontabLineChecks lineChecks;
    private final List<String> read = new ArrayList<>();
    private final List<String> unread = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();

    CrontabChecks(Configuration configuration, CronHost host) {
        this.host = host;
        lineChecks = new CrontabLineChecks(configuration);
    }

    /** Checks the system's crontabs and those of all users, as far as this user may read them. */
    public static List<Finding> ofHost(Configuration configuration, Map<String, String> environment) {
        try {
            CrontabChecks checks = new CrontabChecks(configuration, CronHost.local(environment));
            if (Files.exists(CrontabFile.MAIN)) {
                checks.check(CrontabFile.MAIN, checks.host);
            }
            checks.list(CrontabFile.DIRECTORY).forEach(file -> checks.check(file, checks.host));
            checks.checkUsers(spoolIn(Path.of("/var/spool/cron")));
            return checks.findings();
        } catch (IOException unknown) {
            return List.of(Finding.warning(SUBJECT, "the crontabs were not checked: " + unknown.getMessage(), ""));
        }
    }

    /** Debian keeps the users' crontabs in a subdirectory, also with cronie. Red Hat does not. */
    static Path spoolIn(Path directory) {
        Path subdirectory = directory.resolve("crontabs");
        return Files.isDirectory(subdirectory) ? subdirectory : directory;
    }

    /** Only root may read the spool directory, but {@code crontab -l} prints the caller's own file. */
    void checkUsers(Path spool) throws IOException {
        list(spool).forEach(file -> check(file, host.forUser(file.getFileName().toString())));
        if (!read.contains(spool.resolve(host.user()).toString())) {
            Optional<String> own = ownCrontab();
            if (own.isPresent()) {
                String source = "the crontab of " + host.user();
                check(source, Crontab.parse(source, own.get(), /* hasUserColumn= */ false), host);
            }
        }
    }

    List<Finding> findings() {
        String sources = read.isEmpty()
                ? "found no crontab to compare with the jobs"
                : "compared the jobs with " + String.join(", ", read);
        String gaps = unread.isEmpty()
                ? ""
                : "; this user cannot read " + String.join(", ", unread) + ", which root can check";
        return Stream.concat(Stream.of(Finding.ok(SUBJECT, sources + gaps)), findings.stream())
                .toList();
    }

    private List<Path> list(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> !file.getFileName().toString().startsWith("."))
                    .sorted()
                    .toList();
        } catch (IOException unreadable) {
            if (Files.exists(directory) || FileContent.isDenied(directory)) {
                unread.add(directory.toString());
            }
            return List.of();
        }
    }

    private void check(Path file, CronHost owner) {
        try {
            check(file.toString(), CrontabFile.read(file, /* hasUserColumn= */ false, owner), owner);
        } catch (IOException unreadable) {
            unread.add(file.toString());
        }
    }

    private void check(String source, List<Crontab.Line> lines, CronHost owner) {
        read.add(source);
        for (Crontab.Line line : lines) {
            line.entry().ifPresent(entry -> findings.addAll(lineChecks.of(line.place(), entry, owner)));
        }
    }

    /**
     * Returns the output of {@code crontab -l}. Empty if the caller has no crontab, or the command fails or is missing.
     */
    private static Optional<String> ownCrontab() throws IOException {
        Path copy = Files.createTempFile("crontab", "");
        try {
            Process crontab = new ProcessBuilder("crontab", "-l")
                    .redirectInput(new File("/dev/null"))
                    .redirectOutput(copy.toFile())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            boolean succeeded = crontab.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) && crontab.exitValue() == 0;
            crontab.destroyForcibly();
            return succeeded ? Optional.of(FileContent.decodeLeniently(FileContent.read(copy))) : Optional.empty();
        } catch (IOException notInstalled) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            Files.delete(copy);
        }
    }
}
