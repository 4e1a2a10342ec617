package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.FileContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads a crontab. For {@code /etc/crontab} and {@code /etc/cron.d}, it knows which files the local cron ignores. */
public final class CrontabFile {
    public static final Path MAIN = Path.of("/etc/crontab");
    public static final Path DIRECTORY = Path.of("/etc/cron.d");

    private static final int WRITABLE_BY_OTHERS = 0b000_010_010;

    /**
     * The mode bits with which cronie ignores a file: write access for group or others, and the executable and special
     * bits.
     */
    private static final int REFUSED_BY_CRONIE = 0b111_001_011_011;

    private final Path file;
    private final CronHost host;

    private CrontabFile(Path file, CronHost host) {
        this.file = file;
        this.host = host;
    }

    /**
     * Reads the lines of a crontab file. Blocks for a limited time.
     *
     * @param hasUserColumn implied for the system's crontabs
     */
    public static List<Crontab.Line> read(Path file, boolean hasUserColumn, CronHost host) throws IOException {
        Path path = file.toAbsolutePath().normalize();
        boolean ofSystem = path.equals(MAIN) || (path.startsWith(DIRECTORY) && !path.equals(DIRECTORY));
        if (ofSystem && Files.isDirectory(path)) {
            return List.of();
        }
        String content = FileContent.decodeLeniently(FileContent.read(file));
        List<Crontab.Line> lines = Crontab.parse(file.toString(), content, hasUserColumn || ofSystem);
        return ofSystem ? new CrontabFile(path, host).withIgnored(lines, content) : lines;
    }

    /** Marks the lines that cron does not run. */
    private List<Crontab.Line> withIgnored(List<Crontab.Line> lines, String content) throws IOException {
        Optional<String> ofFile = reasonInName().isPresent()
                ? reasonInName()
                : FileAccess.to(file).call(this::reasonInAccess);
        if (ofFile.isPresent()) {
            // An ignored file need not be a crontab (it may be a README), so its syntax errors are not reported.
            return lines.stream()
                    .map(line -> line.ignored("Cron ignores this file, because " + ofFile.get())
                            .withoutError())
                    .toList();
        }
        String lastLine = content.substring(content.lastIndexOf('\n') + 1);
        boolean unfinished = !lastLine.isBlank() && !lastLine.strip().startsWith("#");
        List<Crontab.Line> result = new ArrayList<>();
        Optional<String> ofContent = unfinished ? Optional.of("it does not end with a line break") : Optional.empty();
        for (Crontab.Line line : lines) {
            boolean unknownUser =
                    line.entry().isPresent() && !exists(line.entry().get().user());
            if (unknownUser) {
                ofContent = Optional.of(line.place() + " names an unknown user");
            }
            boolean cutOff = unfinished && result.size() == lines.size() - 1;
            result.add(
                    unknownUser || cutOff
                            ? line.ignored("Cron ignores this line, because "
                                    + (cutOff ? "no line break follows it" : "its user is unknown"))
                            : line);
        }
        // Unlike cronie, Debian's cron ignores the whole file for these faults. It may do so for an invalid line too,
        // but it accepts many lines that are invalid here.
        return ofContent
                .filter(reason -> !host.isCronie())
                .map(reason -> lines.stream()
                        .map(line -> line.ignored("Cron ignores this file, because " + reason))
                        .toList())
                .orElse(result);
    }

    private Optional<String> reasonInName() {
        String name = file.getFileName().toString();
        if (file.equals(MAIN)) {
            return Optional.empty();
        }
        if (!DIRECTORY.equals(file.getParent())) {
            return Optional.of("it is in a subdirectory");
        }
        if (host.isCronie()) {
            return when(
                    name.matches("[.#].*|.*(~|\\.rpm(save|orig|new))"),
                    "its name is that of a hidden file or a backup");
        }
        return when(!name.matches("[\\w-]+"), "its name has a character other than letters, digits, _ and -");
    }

    private Optional<String> reasonInAccess() throws IOException {
        int mode = (int) Files.getAttribute(file, "unix:mode");
        boolean ownedByRoot = Files.getAttribute(file, "unix:uid").equals(0)
                && (host.isCronie()
                        || Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS)
                                .equals(0));
        return when(!ownedByRoot, "root does not own it")
                .or(() -> when((mode & WRITABLE_BY_OTHERS) != 0, "its group or other users can write to it"))
                .or(() -> when(
                        host.isCronie() && (mode & REFUSED_BY_CRONIE) != 0,
                        "it is executable, or has a special mode bit"));
    }

    /**
     * Whether the user exists. This asks the system instead of reading /etc/passwd, because the user may be defined in
     * a directory service.
     */
    private boolean exists(String user) throws IOException {
        try {
            return file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user) != null;
        } catch (UserPrincipalNotFoundException unknown) {
            return false;
        }
    }

    private static Optional<String> when(boolean applies, String reason) {
        return applies ? Optional.of(reason) : Optional.empty();
    }
}
