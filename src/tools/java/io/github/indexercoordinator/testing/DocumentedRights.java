package io.github.indexercoordinator.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The rights that the documentation gives to the nodes' user of Redis. */
public final class DocumentedRights {
    private DocumentedRights() {}

    /** The command that makes the user {@code coordinator}, with the password {@code pw}. */
    public static String[] read() throws IOException {
        return read("coordinator");
    }

    /** The command that makes the user of the sentinels, {@code watcher}, with the same password. */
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
