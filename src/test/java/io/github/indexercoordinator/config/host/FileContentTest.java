package io.github.indexercoordinator.config.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileContentTest {
    @Test
    void oversizedFileIsRejectedRatherThanTruncated(@TempDir Path folder) throws Exception {
        Path file = Files.write(folder.resolve("ca.pem"), new byte[1 << 20]);
        assertEquals(1 << 20, FileContent.read(file).length);
        Files.write(file, new byte[(1 << 20) + 1]);
        Exception refused = assertThrows(FileContent.Unreadable.class, () -> FileContent.read(file));
        assertEquals(file + " is larger than 1 MiB", refused.getMessage());
    }
}
