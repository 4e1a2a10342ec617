package io.github.indexercoordinator.cli;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code exec} with group locks on a real Redis. */
@Tag("gate")
final class ExecGroupIT {
    @TempDir
    private Path directory;

    @SuppressWarnings("NullAway.Init") // set before each test
    private OperationsSite site;

    @BeforeEach
    void open() throws Exception {
        site = new OperationsSite(
                directory, "price: { group: catalog }, stock: { group: [catalog, msi] }, customer: {}");
    }

    @AfterEach
    void close() {
        site.close();
    }

    @ParameterizedTest
    @CsvSource({
        "exec --group catalog -- work, group.catalog",
        "exec --group=catalog --group=msi -- work, group.catalog group.msi",
        "exec price -- work, group.catalog price",
        "exec stock -- work, group.catalog group.msi stock",
        "exec customer -- work, customer",
        "exec customer price stock --group=msi -- work, customer group.catalog group.msi price stock"
    })
    void execLocksTheNamedJobsAndTheirGroups(String arguments, String names) throws Exception {
        CompletableFuture<CommandResult> exec = begin(arguments);
        Command command = site.launcher.next();
        assertEquals(names, held());
        command.exit(3);
        assertEquals(3, ended(exec).exitCode());
        assertEquals("", held());
    }

    @Test
    void commandReceivesTheGroupLockKeyInItsEnvironment() throws Exception {
        CompletableFuture<CommandResult> exec = begin("exec --group=msi -- work");
        Command command = site.launcher.next();
        assertEquals(List.of("work"), command.command().command());
        assertEquals("indexer_lock:group.msi", command.command().environment().get("INDEXER_LOCK_KEY"));
        command.exit(0);
        assertEquals(ExitCode.DONE.value(), ended(exec).exitCode());
    }

    @ParameterizedTest
    @CsvSource({
        "exec --group=catalog -- work, group.catalog",
        "exec stock -- work, group.msi",
        "exec --group=catalog --group=msi -- work, group.msi",
        "exec price -- work, price"
    })
    void oneHeldLockBlocksExecAndNoOtherLockIsKept(String arguments, String busy) throws Exception {
        site.probe.command("set", "indexer_lock:" + busy, "web2:1:0123456789abcdef", "px", 60_000);
        CommandResult refused = site.run(arguments);
        assertEquals(ExitCode.HELD.value(), refused.exitCode());
        assertTrue(refused.err().startsWith(busy + " is held by web2"), refused.err());
        assertEquals(busy, held());
        assertTrue(site.launcher.idle());
    }

    @Test
    void execWaitsUntilAGroupIsFree() throws Exception {
        site.probe.command("set", "indexer_lock:group.catalog", "web2:1:0123456789abcdef", "px", 600_000);
        CompletableFuture<CommandResult> exec = begin("exec --wait=10m --group=catalog -- work");
        eventually("it has tried", () -> site.probe.calls("evalsha") + site.probe.calls("eval") > 1);
        assertFalse(exec.isDone());
        site.probe.command("del", "indexer_lock:group.catalog");
        site.launcher.next().exit(0);
        assertEquals(ExitCode.DONE.value(), ended(exec).exitCode());
    }

    @Test
    void execTimesOutWaitingForAGroupLock() throws Exception {
        site.probe.command("set", "indexer_lock:group.catalog", "web2:1:0123456789abcdef", "px", 600_000);
        CommandResult refused = site.run("exec --wait=200ms --group=catalog -- work");
        assertEquals(ExitCode.ELAPSED.value(), refused.exitCode());
        assertTrue(refused.err().startsWith("group.catalog is held by web2"), refused.err());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"exec --group=catalogue -- work", "exec --group=price -- work", "exec price --group=x -- work"})
    void unknownGroupIsRejectedAndConfiguredGroupsAreListed(String arguments) throws Exception {
        CommandResult refused = site.run(arguments);
        assertEquals(ExitCode.USAGE.value(), refused.exitCode());
        assertTrue(refused.err().contains("configured groups: catalog, msi"), refused.err());
        assertEquals("0", site.probe.command("dbsize"));
    }

    @Test
    void execWithoutAJobOrGroupIsAUsageError() {
        CommandResult refused = site.run("exec -- work");
        assertEquals(ExitCode.USAGE.value(), refused.exitCode());
        assertTrue(refused.err().contains("Nothing to lock"), refused.err());
    }

    private CompletableFuture<CommandResult> begin(String arguments) {
        return CompletableFuture.supplyAsync(() -> site.run(arguments));
    }

    private static CommandResult ended(CompletableFuture<CommandResult> exec) throws Exception {
        return exec.get(20, TimeUnit.SECONDS);
    }

    /** Returns the names of the held locks in alphabetical order. */
    private String held() throws Exception {
        Set<String> names = new TreeSet<>();
        for (String key : site.probe.list("keys", "indexer_lock:*")) {
            names.add(key.substring("indexer_lock:".length()));
        }
        return String.join(" ", names);
    }
}
