package io.github.indexercoordinator.monitor.history.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files of one job's runs. Methods block.
 * <ul>
 *   <li>{@code MILLIS.runs}: a <em>segment</em>, which is a series of {@link RecordLine}s. {@code MILLIS} is the time
 *       of its first line. Short output is stored here too, so that a frequent job needs few files.
 *   <li>{@code RUN.OFFSET.out}: a <em>part</em> of a longer output, starting at byte {@code OFFSET} of that output.
 *   <li>{@code RUN.end}: the {@link OutputSummary} of a longer output, once the run has ended.
 *   <li>{@code newest-run}, {@code newest-failure}: <em>copies</em> of one run's lines, which outlast the segments.
 * </ul>
 */
record RunDirectory(Path path) {
    static final String NEWEST_RUN = "newest-run";
    static final String NEWEST_FAILURE = "newest-failure";

    private static final String FREQUENT = ".frequent";
    private static final Pattern RUN_ID = Pattern.compile("[0-9a-z]{16}");
    private static final Pattern SEGMENT = Pattern.compile("([0-9]{1,15})\\.runs");
    private static final Pattern PART = Pattern.compile("[0-9a-z]{16}\\.([0-9]{1,18})\\.out");
    private static final int MAX_NAME_LENGTH = 120;
    /** A read limit that is far larger than any segment that this release writes. */
    private static final int MAX_RECORD_FILE_BYTES = 4 << 20;

    /** A stored part of an output. */
    record Part(Path file, long start, long size) {
        long end() {
            return start + size;
        }
    }

    /**
     * Returns the directory of a job's runs.
     *
     * @param frequent whether to return the separate directory for the job's {@link FrequentRuns}, which must not
     *     displace its other runs
     */
    static RunDirectory of(Path root, String job, boolean frequent) {
        return new RunDirectory(root.resolve(fileName(job) + (frequent ? FREQUENT : "")));
    }

    /** Turns any text into a single file name that is not empty and has no dot. */
    static String fileName(String text) {
        StringBuilder name = new StringBuilder();
        for (byte unit : text.getBytes(UTF_8)) {
            boolean plain = unit > 0 && (Character.isLetterOrDigit(unit) || unit == '_' || unit == '-');
            name.append(
                    plain ? String.valueOf((char) unit) : "%" + HexFormat.of().toHexDigits(unit));
        }
        if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
            name.setLength(Math.min(name.length(), MAX_NAME_LENGTH));
            name.append('+').append(UUID.nameUUIDFromBytes(text.getBytes(UTF_8)));
        }
        return name.toString();
    }

    /** Whether the id has the format of a run id. No other id may become part of a file name. */
    static boolean isRunId(String id) {
        return RUN_ID.matcher(id).matches();
    }

    /** The directories of all jobs. */
    static List<RunDirectory> all(Path root) throws IOException {
        return names(root).stream()
                .map(root::resolve)
                .filter(child -> Files.isDirectory(child, NOFOLLOW_LINKS))
                .map(RunDirectory::new)
                .toList();
    }

    boolean frequent() {
        return path.toString().endsWith(FREQUENT);
    }

    /** The file names in the directory; empty if it does not exist. */
    List<String> names() throws IOException {
        return names(path);
    }

    private static List<String> names(Path directory) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            files.forEach(file -> names.add(file.getFileName().toString()));
        } catch (NoSuchFileException absent) {
            return List.of();
        } catch (DirectoryIteratorException e) {
            throw new IOException(e.getMessage(), e);
        }
        return names;
    }

    Path file(String name) {
        return path.resolve(name);
    }

    Path segment(long startMillis) {
        return file(startMillis + ".runs");
    }

    Path part(String runId, long start) {
        return file(runId + "." + start + ".out");
    }

    Path summary(String runId) {
        return file(runId + ".end");
    }

    /** The start time of each segment in epoch milliseconds, newest first. */
    List<Long> segments() throws IOException {
        return names().stream()
                .map(SEGMENT::matcher)
                .filter(Matcher::matches)
                .map(name -> Long.parseLong(name.group(1)))
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /** The stored parts of a run's output, in order. */
    List<Part> parts(String runId) throws IOException {
        List<Part> parts = new ArrayList<>();
        for (String name : names()) {
            Matcher part = PART.matcher(name);
            if (name.startsWith(runId) && part.matches()) {
                attributes(file(name))
                        .ifPresent(
                                found -> parts.add(new Part(file(name), Long.parseLong(part.group(1)), found.size())));
            }
        }
        parts.sort(Comparator.comparingLong(Part::start));
        return parts;
    }

    /** The lines of one run. Recent runs are found without reading older segments. */
    List<RecordLine> linesOf(String runId) throws IOException {
        for (String copy : List.of(NEWEST_RUN, NEWEST_FAILURE)) {
            List<RecordLine> lines = lines(file(copy));
            if (!lines.isEmpty() && lines.get(0).runId().equals(runId)) {
                return lines;
            }
        }
        List<RecordLine> found = new ArrayList<>();
        for (long start : segments()) {
            String text = text(segment(start));
            if (text.contains(runId)) {
                RecordLine.parse(text).stream()
                        .filter(line -> line.runId().equals(runId))
                        .forEach(found::add);
            } else if (!found.isEmpty()) {
                break;
            }
        }
        return found;
    }

    /** The lines of a segment or a copy; empty if it does not exist. */
    static List<RecordLine> lines(Path file) throws IOException {
        return RecordLine.parse(text(file));
    }

    static String text(Path file) throws IOException {
        return new String(read(file, 0, MAX_RECORD_FILE_BYTES), UTF_8);
    }

    /** Reads up to this many bytes. Retention may delete a file at any time, so a missing one is read as empty. */
    static byte[] read(Path file, long position, int limit) throws IOException {
        if (attributes(file).isEmpty()) {
            return new byte[0];
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, NOFOLLOW_LINKS)) {
            int length = (int) Math.max(0, Math.min(limit, channel.size() - position));
            return Channels.newInputStream(channel.position(position)).readNBytes(length);
        } catch (NoSuchFileException deleted) {
            return new byte[0];
        }
    }

    /**
     * The file's attributes; empty unless it is a regular file. Root may run a command that reads these files, so
     * symbolic links are never followed.
     */
    static Optional<BasicFileAttributes> attributes(Path file) throws IOException {
        try {
            return Optional.of(Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS))
                    .filter(BasicFileAttributes::isRegularFile);
        } catch (NoSuchFileException deleted) {
            return Optional.empty();
        }
    }
}
