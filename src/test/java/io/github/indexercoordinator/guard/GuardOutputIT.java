package io.github.indexercoordinator.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class GuardOutputIT {
    private static final int MEBI = 1 << 20;

    @Test
    void stdoutAndStderrAreDeliveredLineByLine() throws Exception {
        GuardedShell shell = new GuardedShell().sh("echo one; echo two >&2; echo; printf 'thr\\303\\251\\377'");
        assertEquals(0, shell.exitCode());
        assertEquals(List.of("one", "two", "", "thr\u00e9\ufffd"), new ArrayList<>(shell.lines));
    }

    @Test
    void slowReaderStillGetsTheLastLines() throws Exception {
        GuardedShell shell = new GuardedShell();
        shell.beforeLine = () -> LockSupport.parkNanos(100_000_000);

        assertEquals(0, shell.sh("seq 25").exitCode());
        assertEquals(25, shell.lines.size());
        assertFalse(shell.ending().outputCut());
    }

    @Test
    void outputThatIsNotReadInTimeIsReportedAsTruncated() throws Exception {
        GuardedShell shell = new GuardedShell();
        Semaphore reading = new Semaphore(0);
        shell.beforeLine = reading::acquireUninterruptibly;
        try {
            assertTrue(shell.sh("echo last").ending().outputCut());
        } finally {
            reading.release();
        }
    }

    @Test
    void tenMegabytesWithoutALineBreakAreReadInPieces() throws Exception {
        GuardedShell shell = new GuardedShell().sh("head -c 10485760 /dev/zero | tr '\\0' x; exit 3");
        assertEquals(3, shell.exitCode());
        assertTrue(shell.lines.stream().allMatch(line -> line.length() <= Limits.LINE_CHARACTERS));
        assertEquals(10 * MEBI, shell.lines.stream().mapToInt(String::length).sum());
    }

    @Test
    void standardInputOfTheCommandIsEmpty() throws Exception {
        GuardedShell shell = new GuardedShell().sh("read line || echo none");
        assertEquals(0, shell.exitCode());
        assertEquals("none", shell.lines.peek());
    }

    @Test
    void closingItsOutputDoesNotEndTheCommand() throws Exception {
        assertEquals(
                6, new GuardedShell().sh("exec >&- 2>&-; sleep 0.5; exit 6").exitCode());
    }
}
