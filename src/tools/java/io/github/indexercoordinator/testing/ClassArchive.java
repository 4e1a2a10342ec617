package io.github.indexercoordinator.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * A class data sharing archive of the built jar, which halves the CPU time of each JVM that a test starts. The build
 * writes it before the integration tests, and names it in the system property {@code class.archive}.
 */
public final class ClassArchive {
    /**
     * The built jar. The archive applies only to a JVM whose class path starts with this path. Do not use the archive
     * with a link to the jar, because the program would look for its configuration beside this path instead of the
     * link.
     */
    public static final Path JAR = Path.of("target", "indexer-coordinator.jar").toAbsolutePath();

    private static final String FILE = System.getProperty("class.archive", "");
    private static final Path PARTS = JAR.resolveSibling("class-archives");
    private static final Path CLASSES = PARTS.resolve("classes.txt");
    private static final String NO_JFR = "-Dio.netty.jfr.enabled=false";

    private ClassArchive() {}

    /**
     * Whether the archive is used. False in the quick tests, and outside the build, where the jar may be older than the
     * classes.
     */
    static boolean isUsed() {
        return !FILE.isEmpty() && !Boolean.getBoolean("class.archive.skip");
    }

    /** The JVM options that use the archive, if the build has named one. */
    public static List<String> options() {
        return isUsed() ? optionsFor(Path.of(FILE)) : List.of();
    }

    /** Like {@link #options()}, for the jar of any release. That jar's archive is built on first use. */
    public static List<String> options(Path jar) {
        return !isUsed() || jar.equals(JAR) ? options() : optionsFor(cached(JAR.resolveSibling(""), jar));
    }

    /** As in the launcher, the JVM must not print its warnings about the archive into the program's output. */
    private static List<String> optionsFor(Path archive) {
        return List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:disable", "-Xlog:all=error:stderr", NO_JFR);
    }

    /**
     * Copies the jar into a directory, with an archive beside it as in the packages. The archive refers to the jar by a
     * relative path, so that copies at the same relative path can share it.
     *
     * @param workingDirectory the directory from which the launcher will be called; elsewhere the JVM ignores the
     *     archive
     */
    public static void installJar(Path directory, Path workingDirectory) throws IOException {
        Path jar = Files.copy(JAR, directory.resolve(JAR.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
        if (isUsed()) {
            Files.createSymbolicLink(
                    directory.resolve("indexer-coordinator.jsa"),
                    cached(workingDirectory, workingDirectory.relativize(jar)));
        }
    }

    private static Path cached(Path workingDirectory, Path jar) {
        try {
            return CachedDirectory.get(
                            PARTS.resolve(Integer.toHexString(jar.hashCode())),
                            folder -> dump(workingDirectory, jar, folder.resolve("jsa")))
                    .resolve("jsa");
        } catch (Exception e) {
            throw new IllegalStateException("cannot archive the classes of " + jar, e);
        }
    }

    private static void dump(Path workingDirectory, Path jar, Path archive) throws Exception {
        runJava(
                workingDirectory,
                "-Xshare:dump",
                "-XX:SharedClassListFile=" + CLASSES,
                "-XX:SharedArchiveFile=" + archive,
                "-cp",
                jar.toString());
    }

    private static void runJava(Path workingDirectory, String... arguments) throws Exception {
        ProcessBuilder java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx128m",
                NO_JFR);
        java.command().addAll(List.of(arguments));
        Process process = java.directory(workingDirectory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IllegalStateException(java.command() + " failed: " + output);
        }
    }

    /**
     * Runs a job on a node with the {@code trigger} command, and writes an archive of the classes that both processes
     * loaded to the file {@code arguments[0]}.
     */
    public static void main(String[] arguments) throws Exception {
        CachedDirectory.deleteTree(PARTS);
        Files.createDirectories(PARTS);
        Path ofNode = PARTS.resolve("node.txt");
        Path ofCommand = PARTS.resolve("command.txt");
        try (MariadbProcess mariadb = new MariadbProcess().start();
                Site site = new Site("class-archive")) {
            site.startRedis();
            String settings = """
                    redis: { waitAfterStart: false, uris: ["%s"], commandTimeout: 10s }
                    mysql: { uri: "%s", commandTimeout: 10s }
                    door: { socket: door }
                    indexers: { job: { command: ["true"], directory: / } }
                    """.formatted(site.redis().uri(), mariadb.uri("shop"));
            NodeProcess node = NodeProcess.start(
                    "web1", site.folder(), settings, List.of("-XX:DumpLoadedClassList=" + ofNode, NO_JFR));
            node.awaitReady();
            runJava(
                    site.folder(),
                    "-XX:DumpLoadedClassList=" + ofCommand,
                    "-jar",
                    JAR.toString(),
                    "--config=web1.yaml",
                    "trigger",
                    "--wait=2m",
                    "job");
            node.process().destroy();
            var unused = node.awaitExit();
        }
        // Newer JDKs number the classes of each list, and the numbers of two lists would collide.
        Files.write(
                CLASSES,
                (Files.readString(ofNode) + Files.readString(ofCommand))
                        .lines()
                        .filter(line -> !line.contains(" source: "))
                        .map(line -> line.replaceFirst(" id: \\d+$", ""))
                        .distinct()
                        .toList());
        dump(PARTS, JAR, Path.of(arguments[0]).toAbsolutePath());
    }
}
