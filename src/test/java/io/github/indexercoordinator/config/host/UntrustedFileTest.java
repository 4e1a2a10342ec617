package io.github.indexercoordinator.config.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.indexercoordinator.config.Limits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UntrustedFileTest {
    @TempDir
    Path folder;

    @Test
    void untrustedFileIsReadOnlyUpToTheSizeLimit() throws IOException {
        Path file = folder.resolve("env.php");
        Files.write(file, new byte[Limits.FILE_BYTES]);
        assertEquals(Limits.FILE_BYTES, UntrustedFile.read(file).length());

        Files.write(file, new byte[Limits.FILE_BYTES + 1]);
        assertThrows(IOException.class, () -> UntrustedFile.read(file));
    }

    @Test
    void symlinkToAProcFileIsReadAsEmpty() throws IOException {
        Path link = Files.createSymbolicLink(folder.resolve("env.php"), Path.of("/proc/self/status"));

        assertEquals("", UntrustedFile.read(link));
    }

    @Test
    void namedPipeIsRejectedWithoutBlocking() throws Exception {
        Path pipe = folder.resolve("env.php");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());

        assertThrows(IOException.class, () -> UntrustedFile.read(pipe));
    }
}
