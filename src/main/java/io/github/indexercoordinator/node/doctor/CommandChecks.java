package io.github.indexercoordinator.node.doctor;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.EnvFile;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.config.command.ShellLine;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.FileContent;
import io.github.indexercoordinator.guard.NativeText;
import io.github.indexercoordinator.guard.ProgramFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks whether the jobs' commands can be started on this host. Reads the file system.
 *
 * @param searchPath the value of {@code PATH} that a node would be started with
 * @param user the node's user
 * @param asNodeUser whether this process has that user's access to files
 * @param userIsAssumed whether {@code user} is only the caller, because the node's user is unknown
 */
public record CommandChecks(String searchPath, String user, boolean asNodeUser, boolean userIsAssumed) {
    public CommandChecks(String searchPath, String user) {
        this(searchPath, user, /* asNodeUser= */ true, /* userIsAssumed= */ false);
    }

    /** @param unknownEnvironment present if the job's env files, which may set the search path, could not be read */
    private record Start(
            String program,
            String directory,
            String searchPath,
            boolean encodable,
            Optional<Finding> unknownEnvironment) {}

    /** Checks the jobs that may run on this node. A name that is only used as a lock needs no program. */
    public List<Finding> of(Configuration configuration) {
        List<IndexerSettings> jobs = new ArrayList<>();
        List<Finding> findings = new ArrayList<>();
        for (IndexerSettings job : configuration.indexers().values()) {
            if (!job.policy().enabled()) {
                continue;
            }
            if (!job.hasCommand()) {
                findings.add(Finding.ok(
                        "command", job.id() + " has no command; its crontab line or application supplies the work"));
            } else if (configuration.isLockOnly(job) && of(start(job), job.id()).grade() == Finding.Grade.PROBLEM) {
                findings.add(Finding.ok(
                        "command",
                        job.id() + " works as a lock for exec; a trigger would fail on this host, because its"
                                + " default command " + job.command().get(0) + " cannot be started in "
                                + job.directory()));
            } else if (NodeProfile.withoutHandlers(configuration.node()).mayRun(job)) {
                jobs.add(job);
            }
        }
        findings.addAll(of(jobs));
        jobs.forEach(job -> ofShellLine(job).ifPresent(findings::add));
        return findings;
    }

    /**
     * Checks the first program in a job's shell command line. A fault is only a warning, because the shell itself still
     * starts.
     */
    private Optional<Finding> ofShellLine(IndexerSettings job) {
        Start shell = start(job);
        return ShellLine.firstProgram(job.command())
                .map(program -> new Start(
                        program, shell.directory(), shell.searchPath(), shell.encodable(), shell.unknownEnvironment()))
                .map(program -> of(program, job.id()))
                .filter(finding -> finding.grade() == Finding.Grade.PROBLEM)
                .filter(finding -> of(shell, job.id()).grade() != Finding.Grade.PROBLEM)
                .map(finding -> Finding.warning(finding.subject(), finding.what(), finding.advice()));
    }

    /** Checks the given jobs. Jobs with the same program, directory and search path share one finding. */
    public List<Finding> of(Collection<IndexerSettings> indexers) {
        Map<Start, List<String>> starts = indexers.stream()
                .filter(IndexerSettings::hasCommand)
                .collect(Collectors.groupingBy(
                        this::start, LinkedHashMap::new, Collectors.mapping(IndexerSettings::id, Collectors.toList())));
        return starts.entrySet().stream()
                .map(start -> of(start.getKey(), String.join(", ", start.getValue())))
                .toList();
    }

    /** Whether this JVM can pass a job's command, environment and directory on unchanged. */
    public static boolean encodable(IndexerSettings job) {
        return NativeText.survives(job.command() + " " + job.environment() + " " + job.directory());
    }

    private Start start(IndexerSettings job) {
        String inherited = searchPath.isEmpty() ? ProgramFiles.DEFAULT_PATH : searchPath;
        Optional<Finding> unknownEnvironment = Optional.empty();
        try {
            inherited = EnvFile.read(job).variables().getOrDefault("PATH", inherited);
        } catch (IOException | InvalidPathException e) {
            // Operators are often not meant to read these files.
            unknownEnvironment = Optional.of(
                    !asNodeUser && e instanceof FileContent.Unreadable file && file.isDenied()
                            ? Finding.ok(
                                    "command",
                                    job.id()
                                            + " was not checked, because this user cannot read its envFile; to check it, run doctor as "
                                            + user)
                            : Finding.problem(
                                    "command",
                                    job.id() + " cannot start: envFile " + e.getMessage(),
                                    "correct the file, or the job's envFile"));
        }
        return new Start(
                job.command().get(0),
                job.directory(),
                job.environment().getOrDefault("PATH", inherited),
                encodable(job),
                unknownEnvironment);
    }

    private Finding of(Start start, String indexers) {
        if (!start.encodable()) {
            return Finding.problem("command", NativeText.refusal("the configuration of " + indexers), "");
        }
        if (start.unknownEnvironment().isPresent()) {
            return start.unknownEnvironment().get();
        }
        Path directory = Path.of(start.directory());
        try {
            if (FileAccess.to(directory).call(() -> FileContent.cannotEnter(directory))) {
                return denied(directory, indexers);
            }
            if (FileAccess.to(directory).call(() -> Files.isDirectory(directory))) {
                return ProgramFiles.accessTo(start.program(), start.searchPath(), directory)
                        .call(() -> program(start, indexers));
            }
            return Finding.problem(
                    "command",
                    "the directory " + start.directory() + " of " + indexers + " does not exist on this host",
                    "deploy it, or change the directory (jobs.*.directory, defaults.directory)");
        } catch (FileAccess.NoResponseException hung) {
            return Finding.problem("command", indexers + " cannot start: " + hung.getMessage(), "");
        }
    }

    private Finding program(Start start, String indexers) {
        Path named = Path.of(start.directory()).resolve(start.program());
        if (start.program().contains("/") && FileContent.isDenied(named)) {
            return denied(named, indexers);
        }
        return ProgramFiles.find(start.program(), start.searchPath(), Path.of(start.directory()))
                .map(file -> startable(file, start, indexers))
                .orElseGet(() -> Finding.problem(
                        "command",
                        "the program " + start.program() + " of " + indexers + " was not found"
                                + (start.program().contains("/") ? " in " + start.directory() : " on its PATH"),
                        start.program().contains(" ")
                                ? "separate the program and its arguments with commas, as in [php, bin/feed.php]"
                                : "install it, or change the command (jobs.*.command, defaults.command)"));
    }

    private Finding startable(Path file, Start start, String indexers) {
        if (!Files.isExecutable(file) && !asNodeUser && isExecutableByOwner(file)) {
            return unchecked(file, indexers);
        }
        if (!Files.isExecutable(file)) {
            return Finding.problem(
                    "command",
                    file + " of " + indexers + " is not executable by " + user,
                    "chmod +x it, or run the node as its owner");
        }
        if (ProgramFiles.hasWindowsLineEndings(file)) {
            return Finding.problem(
                    "command",
                    file + " of " + indexers + " has Windows (CRLF) line endings",
                    "convert it with dos2unix");
        }
        // Code that root owns is deployed read-only on purpose, so that owner does not indicate the application's user.
        Optional<String> owner =
                owner(file).filter(name -> isRelativePath(start) && !name.equals(user) && !name.equals("root"));
        return owner.map(name -> Finding.warning(
                        "command",
                        file + " belongs to " + name
                                + (userIsAssumed
                                        ? ", and the node's user is unknown without its local socket"
                                        : ", but the node's user is " + user),
                        "run the node as " + name
                                + ", so that the application can write to the files that jobs create"))
                .orElseGet(() -> Finding.ok("command", file + " is executable; used by " + indexers));
    }

    private Finding denied(Path path, String indexers) {
        if (!asNodeUser) {
            return unchecked(path, indexers);
        }
        return Finding.problem(
                "command",
                user + " cannot access " + path + " of " + indexers,
                "check its permissions and those of its parents"
                        + (userIsAssumed ? ", or run doctor as the node's user" : ""));
    }

    private Finding unchecked(Path path, String indexers) {
        return Finding.warning(
                "command", "this user cannot check " + path + " of " + indexers, "run doctor as " + user);
    }

    private static boolean isExecutableByOwner(Path file) {
        try {
            return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OWNER_EXECUTE);
        } catch (IOException unknown) {
            return false;
        }
    }

    private static boolean isRelativePath(Start start) {
        return start.program().contains("/") && !start.program().startsWith("/");
    }

    private static Optional<String> owner(Path file) {
        try {
            return Optional.of(Files.getOwner(file).getName());
        } catch (IOException | UnsupportedOperationException unknown) {
            return Optional.empty();
        }
    }
}
