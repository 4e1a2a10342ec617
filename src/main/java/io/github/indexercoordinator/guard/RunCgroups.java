package io.github.indexercoordinator.guard;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Creates a cgroup v2 for each run, below the cgroup of this process. Daemonizing does not take a process out of its
 * cgroup, and the kernel can kill all members at once. If the parent cgroup is not delegated to this user, runs have no
 * cgroup.
 *
 * @param parent the cgroup in which they are created
 */
record RunCgroups(Optional<Path> parent) {
    /** Uses this process's own cgroup as the parent. */
    static RunCgroups ofThisProcess() {
        try {
            return new RunCgroups(own(
                    Files.readAllLines(Path.of("/proc/self/mounts")),
                    Files.readAllLines(Path.of("/proc/self/cgroup"))));
        } catch (IOException e) {
            return new RunCgroups(Optional.empty());
        }
    }

    static Optional<Path> own(List<String> mounts, List<String> cgroups) {
        Optional<String> mount = mounts.stream()
                .map(line -> line.split(" "))
                .filter(fields -> fields.length > 2 && fields[2].equals("cgroup2"))
                .map(fields -> fields[1])
                .findFirst();
        Optional<String> path = cgroups.stream()
                .filter(line -> line.startsWith("0::"))
                .map(line -> line.substring("0::".length()))
                .findFirst();
        return mount.flatMap(root -> path.map(below -> Path.of(root + below)));
    }

    /** Creates a cgroup that supports {@code cgroup.kill}; empty if that is not possible. */
    Optional<Path> create(String runId) {
        return parent.flatMap(directory -> create(directory.resolve("indexer-run-" + runId)));
    }

    private static Optional<Path> create(Path group) {
        try {
            Files.createDirectory(group);
            if (Files.isWritable(group.resolve("cgroup.kill"))) {
                return Optional.of(group);
            }
            Files.delete(group);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Removes a cgroup if it is empty. The guard normally does this itself, unless it was killed. */
    static void remove(Path group) {
        try {
            Files.deleteIfExists(group);
        } catch (IOException e) {
            // The cgroup still contains a process, so it is left in place.
        }
    }
}
