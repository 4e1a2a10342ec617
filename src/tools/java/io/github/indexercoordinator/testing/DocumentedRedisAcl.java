package io.github.indexercoordinator.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the Redis ACL commands from the documentation, so that tests use the documented permissions. */
public final class DocumentedRedisAcl {
    private DocumentedRedisAcl() {}

    /** The command that creates the nodes' user, {@code coordinator}, with the password {@code pw}. */
    public static String[] read() throws IOException {
        return read("coordinator");
    }

    /** The command that creates the user {@code watcher} on a sentinel, with the password {@code pw}. */
    static String[] ofSentinels() throws IOException {
        return read("watcher");
    }

    private static String[] read(String user) throws IOException {
        String line = Files.readAllLines(Path.of("docs/reference/redis.md")).stream()
                .filter(each -> each.startsWith("ACL SETUSER " + user + " "))
                .findFirst()
                .orElseThrow();
        return line.replace(">PASSWORD", ">pw").split(" ", -1);
    }
}
