package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Fifty programs in shell, Python and, if it is installed, PHP increment a counter in one file under a lock, while
 * programs, nodes and Redis are killed. If two programs held the lock at once, they could write the same number.
 */
@Tag("slow")
@Tag("quiet")
final class CounterIT extends LocalSocketSite {
    private static final int PROGRAMS = 50;
    private static final int NODES = 3;
    private static final int ROUNDS = 9;
    private static final int NUMBERS = 30;
    /** The append-only file of Redis. It is in the temporary directory, where Redis runs. */
    private static final String LOG = "counter-" + ProcessHandle.current().pid() + ".aof";

    private static final String LOCK_SETTINGS = "lock: { ttl: 4s, heartbeat: 500ms, killGrace: 100ms }";

    private final Random random = new Random(7);
    private final List<CoordinatorProcess> nodes = new ArrayList<>();
    private Path counter = Path.of("");
    private Path written = Path.of("");

    /** Turns on Redis persistence, because a Redis that loses its data can let two programs hold the lock at once. */
    CounterIT() {
        super("--appendonly", "yes", "--appendfsync", "always", "--appendfilename", LOG);
    }

    @BeforeEach
    void makeFiles() throws IOException {
        counter = Files.writeString(folder.resolve("counter"), "0");
        written = Files.createFile(folder.resolve("written"));
    }

    @AfterEach
    void deleteLog() throws IOException {
        Files.deleteIfExists(Path.of(System.getProperty("java.io.tmpdir"), LOG));
    }

    @Test
    void lockStaysExclusiveWhileProgramsNodesAndRedisAreKilled() throws Exception {
        for (int i = 1; i <= NODES; i++) {
            nodes.add(node("web" + i, LOCK_SETTINGS));
        }
        List<Process> all = new ArrayList<>();
        for (int i = 0; i < PROGRAMS; i++) {
            all.add(program(i));
        }
        for (int round = 0; round < ROUNDS; round++) {
            int before = numbers().size();
            eventually("they count", () -> numbers().size() > before + NUMBERS);
            for (int i = 0; i < PROGRAMS / 10; i++) {
                int one = random.nextInt(PROGRAMS);
                all.get(one).destroyForcibly();
                all.set(one, program(one));
            }
            if (round % 3 == 0) {
                redis.kill();
                redis.start();
            } else {
                int one = random.nextInt(NODES);
                nodes.get(one).close();
                nodes.set(one, node("web" + (1 + one), LOCK_SETTINGS));
            }
        }
        List<String> numbers = numbers();
        assertEquals(numbers.size(), Set.copyOf(numbers).size(), () -> "written twice: " + twice(numbers));
        Set<String> languages = new HashSet<>();
        Files.readAllLines(written).forEach(line -> languages.add(line.split(" ", -1)[0]));
        assertEquals(MagentoLocksIT.php() ? Set.of("python", "shell", "php") : Set.of("python", "shell"), languages);
    }

    private List<String> numbers() throws IOException {
        return Files.readAllLines(written).stream()
                .map(line -> line.replaceAll(".* ", ""))
                .toList();
    }

    private static List<String> twice(List<String> numbers) {
        Set<String> seen = new HashSet<>();
        return numbers.stream().filter(number -> !seen.add(number)).toList();
    }

    /** Starts a counting program with a low priority, so that it does not starve the nodes of CPU time. */
    private Process program(int number) throws Exception {
        Path door = socket("web" + (1 + number % NODES));
        if (number % 3 == 0 && MagentoLocksIT.php()) {
            Process php = start("nice", "php", MagentoLocksIT.PROGRAM.toString(), door.toString());
            sendLine(php, "count " + counter + " " + written);
            return php;
        }
        return number % 3 == 1
                ? start("nice", "bash", "-c", """
                INDEXER_DOOR=%1$s; . %2$s/door.sh
                while :; do
                  door lock 10 CRON_counter || { sleep 0.1; continue; }
                  next=$(($(<%3$s) + 1))
                  if door held; then
                    echo $next >%3$s.$$; mv %3$s.$$ %3$s; echo "shell $next" >>%4$s
                  fi
                  door unlock
                done""".formatted(door, CLIENTS, counter, written))
                : start("nice", "python3", "-uc", """
                import os, sys, time; sys.path.insert(0, "%2$s"); sys.dont_write_bytecode = True
                from door import Door, Lost
                door, mine, log = Door("%1$s"), "%3$s.%%d" %% os.getpid(), open("%4$s", "a")
                while True:
                    try:
                        if door.lock("CRON_counter", wait=10):
                            next = int(open("%3$s").read()) + 1
                            time.sleep(0.001)
                            door.check()
                            with open(mine, "w") as file:
                                file.write(str(next))
                            os.replace(mine, "%3$s")
                            print("python", next, file=log, flush=True)
                            door.unlock()
                    except (OSError, Lost):
                        time.sleep(0.1)
                """.formatted(door, CLIENTS, counter, written));
    }
}
