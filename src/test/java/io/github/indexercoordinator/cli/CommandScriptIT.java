package io.github.indexercoordinator.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.testing.CommandScript;
import io.github.indexercoordinator.testing.CommandScript.Answer;
import io.github.indexercoordinator.testing.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the launcher script and the class data archive that speeds up its start. */
@Tag("gate")
final class CommandScriptIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    @SuppressWarnings("NullAway.Init") // set before each test
    private Path cache;

    @BeforeEach
    void makeHome() throws IOException {
        cache = Files.createDirectory(directory.resolve("cache"));
    }

    @Tag("quiet") // The launcher builds the archive at a low priority, so parallel tests can starve it.
    @Test
    void classArchiveIsCreatedOnFirstUseAndAnInvalidOneIsIgnored() throws Exception {
        CommandScript script = new CommandScript(directory, cache);
        Answer first = script.call("--version");
        assertEquals(0, first.exitCode(), first.err());
        Eventually.eventually(
                "the archive is made", LIMIT, () -> !script.archives().isEmpty());
        List<Path> archives = script.archives();
        assertEquals(1, archives.size());
        assertEquals(first, script.call("--version"));
        Path archive = archives.get(0);
        Files.delete(archive);
        Files.writeString(archive, "none of Java's");
        assertEquals(first, script.call("--version"));
        assertEquals(archives, script.archives());
    }

    @Test
    void launcherWorksWithoutAWritableCache() throws Exception {
        Answer answer = new CommandScript(directory, Path.of("/dev/null")).call("--version");
        assertEquals(0, answer.exitCode());
        assertEquals("", answer.err());
        assertTrue(answer.out().startsWith("indexer-coordinator "), answer.out());
    }

    @Tag("quiet") // The launcher builds the archive at a low priority, so parallel tests can starve it.
    @Test
    void concurrentFirstCallsCreateOneClassArchive() throws Exception {
        CommandScript script = new CommandScript(directory, cache);
        Path nowhere = Path.of("/dev/null");
        List<Process> calls = List.of(
                script.start(nowhere, nowhere, "--version"),
                script.start(nowhere, nowhere, "--version"),
                script.start(nowhere, nowhere, "--version"));
        for (Process call : calls) {
            assertEquals(0, call.waitFor());
        }
        Eventually.eventually(
                "the archive is made", LIMIT, () -> !script.archives().isEmpty());
        assertEquals(1, script.archives().size());
    }

    /** After {@code sudo -E}, the home directory belongs to the calling user, who could replace root's files there. */
    @Test
    void rootKeepsNoCacheInAnotherUsersHome() throws Exception {
        assumeTrue(ThisUser.isRoot(), "only root can give a folder away");
        Path home = Files.createDirectory(cache.resolve("home"));
        assertEquals(home + "/indexer-coordinator", cacheOf(home));
        Files.setAttribute(cache, "unix:uid", 65534);
        assertEquals("/var/cache/indexer-coordinator", cacheOf(home));
    }

    /** Returns the cache directory that the script would choose, without running the script's {@code main}. */
    private static String cacheOf(Path home) throws Exception {
        Process script = new ProcessBuilder(
                        "bash",
                        "-c",
                        "XDG_CACHE_HOME=$1; eval \"$(sed '/^main /,$d' scripts/indexer-coordinator)\";"
                                + " find_cache; printf %s \"$cache\"",
                        "bash",
                        home.toString())
                .start();
        return new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void runCommandCreatesNoClassArchive() throws Exception {
        CommandScript script = new CommandScript(directory, cache);
        assertEquals(
                ExitCode.CONFIGURATION.value(),
                script.call("-c", "none.yaml", "run").exitCode());
        assertTrue(script.archives().isEmpty());
    }

    /** A full disk has the same effect. The configuration is valid, so the exit code must not be 78. */
    @Test
    void failureToCreateTheHttpTokenIsAnInternalError() throws Exception {
        Files.writeString(directory.resolve("c.yaml"), "{ redis: { topology: none }, indexers: { price: {} } }");
        Files.writeString(directory.resolve("state"), "where its folder would be");
        Answer answer = new CommandScript(directory, cache).call("-c", "c.yaml", "run");
        assertEquals(ExitCode.INTERNAL.value(), answer.exitCode(), answer.err());
        assertTrue(answer.err().contains("http.token is not set, and a token cannot be created in "), answer.err());
    }
}
