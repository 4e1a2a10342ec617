package io.github.indexercoordinator.guard;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A view of this host's processes. Each file of a process is read on first use and then cached, so many runs can share
 * one search. Not thread-safe.
 */
public final class ProcessTable {
    private static final int STATE = 0;
    private static final int SESSION = 3;
    private static final int THREADS = 17;
    private static final int START = 19;
    private static final String MARK_PREFIX = "INDEXER_";

    private final Path proc;
    private Set<Long> pids = Set.of();
    private final Map<Long, Stat> stats = new HashMap<>();
    private final Map<Long, List<String>> marks = new HashMap<>();
    private final Map<Long, String> arguments = new HashMap<>();
    private final byte[] buffer = new byte[8192];

    /** A process's {@code stat} file. A search needs only the session of most processes, so the rest stays unparsed. */
    private record Stat(String text, long session) {
        static Stat of(String text) {
            String[] fields = split(text, SESSION + 2);
            return new Stat(text, fields.length > SESSION ? Long.parseLong(fields[SESSION]) : 0);
        }

        String[] fields() {
            return split(text, START + 2);
        }

        /** The fields after the name, which may itself contain spaces and parentheses. */
        private static String[] split(String text, int limit) {
            return text.substring(text.lastIndexOf(')') + 1).strip().split(" ", limit);
        }
    }

    public ProcessTable(Path proc) {
        this.proc = proc;
    }

    /** When a live process started, in ticks since boot. A later process with the same id has a different start. */
    public Optional<Long> startOf(long pid) {
        return lives(pid) ? Optional.of(Long.parseLong(stat(pid).fields()[START])) : Optional.empty();
    }

    /** Identifies the boot from which {@link #startOf} counts. */
    public String bootId() throws IOException {
        return Files.readString(proc.resolve("sys/kernel/random/boot_id")).strip();
    }

    /**
     * The live processes of a run: those that have its mark, are in its cgroup, or are in one of its sessions.
     *
     * @param mark the environment variable that identifies the run's processes, as {@code INDEXER_…=VALUE}
     * @param sessions the run's known sessions, to which this method adds those that it finds
     */
    Set<Long> membersOf(String mark, Optional<Path> cgroup, Set<Long> sessions) throws IOException {
        Set<Long> all = pids();
        return membersOf(mark, cgroup, sessions, known -> all);
    }

    /**
     * The live processes of a run. Outside the cgroup, only the candidates are searched.
     *
     * @param candidates returns the processes to search, given the sessions that are known so far
     */
    Set<Long> membersOf(
            String mark, Optional<Path> cgroup, Set<Long> sessions, Function<Set<Long>, Collection<Long>> candidates)
            throws IOException {
        Set<Long> all = pids();
        Set<Long> found = new HashSet<>();
        if (cgroup.isPresent() && Files.exists(cgroup.get())) {
            found.addAll(inCgroup(cgroup.get()));
        }
        candidates.apply(sessions).stream()
                .filter(pid -> marks(pid).contains(mark))
                .filter(this::lives)
                .forEach(found::add);
        // A member's session belongs to the run only if its leader is also a member, or has exited.
        found.stream()
                .map(this::session)
                .filter(id -> id > 0 && (found.contains(id) || !all.contains(id)))
                .forEach(sessions::add);
        candidates.apply(sessions).stream()
                .filter(pid -> sessions.contains(session(pid)))
                .filter(this::lives)
                .forEach(found::add);
        return found;
    }

    /**
     * The processes in a cgroup. The guard may remove the cgroup during this read, which the kernel allows only if it
     * is empty.
     */
    static List<Long> inCgroup(Path cgroup) throws IOException {
        Path members = cgroup.resolve("cgroup.procs");
        try {
            return Files.readAllLines(members).stream().map(Long::valueOf).toList();
        } catch (IOException unreadable) {
            if (Files.notExists(members)) {
                return List.of();
            }
            throw unreadable;
        }
    }

    /** Whether any process has these consecutive arguments. */
    boolean hasProcessWith(List<String> words) throws IOException {
        String wanted = String.join("\0", words);
        return pids().stream()
                .anyMatch(pid -> arguments
                        .computeIfAbsent(pid, key -> read(pid, "cmdline"))
                        .contains(wanted));
    }

    boolean isStopped(long pid) {
        return stat(pid).fields()[STATE].equals("T");
    }

    /**
     * The ids of all processes. {@link java.io.File#list} would be faster, but it reports no error that cuts the list
     * short.
     */
    Set<Long> pids() throws IOException {
        if (pids.isEmpty()) {
            List<Long> listed = new ArrayList<>();
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(proc)) {
                for (Path entry : entries) {
                    String path = entry.toString();
                    int name = path.lastIndexOf('/') + 1;
                    if (Character.isDigit(path.charAt(name))) {
                        listed.add(Long.parseLong(path, name, path.length(), 10));
                    }
                }
            } catch (DirectoryIteratorException e) {
                throw e.getCause();
            }
            pids = new HashSet<>(listed);
        }
        return pids;
    }

    private List<String> marks(long pid) {
        return marks.computeIfAbsent(pid, key -> marksIn(read(pid, "environ")));
    }

    private static List<String> marksIn(String environment) {
        if (!environment.contains(MARK_PREFIX)) {
            return List.of();
        }
        return Stream.of(environment.split("\0"))
                .filter(variable -> variable.startsWith(MARK_PREFIX))
                .toList();
    }

    private boolean lives(long pid) {
        String[] stat = stat(pid).fields();
        // A process's main thread can be a zombie while its other threads are running.
        return stat.length > THREADS && (!"ZX".contains(stat[STATE]) || Long.parseLong(stat[THREADS]) > 1);
    }

    long session(long pid) {
        return stat(pid).session();
    }

    private Stat stat(long pid) {
        return stats.computeIfAbsent(pid, key -> Stat.of(read(pid, "stat")));
    }

    /**
     * Reads a file of a process. Such files report no size, so {@link Files#readString} would need more system calls
     * and a new buffer for each.
     */
    private String read(long pid, String file) {
        try (InputStream content = new FileInputStream(proc + "/" + pid + "/" + file)) {
            StringBuilder text = new StringBuilder();
            for (int length = content.read(buffer); length >= 0; length = content.read(buffer)) {
                text.append(new String(buffer, 0, length, StandardCharsets.ISO_8859_1));
            }
            return text.toString();
        } catch (IOException e) {
            return ""; // The process has exited, or belongs to another user.
        }
    }
}
