package io.github.indexercoordinator.cli.log;

import ch.qos.logback.classic.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** An output stream of this process. If it is connected to journald, a prefix sets each line's priority. */
public enum StandardStream {
    OUT(1, "System.out"),
    ERR(2, "System.err");

    private final String logbackTarget;
    private final boolean journal;

    StandardStream(int descriptor, String logbackTarget) {
        this.logbackTarget = logbackTarget;
        this.journal = isJournal(descriptor);
    }

    /** Marks each line of a message as an error if this stream is the journal; otherwise returns it unchanged. */
    public String asError(String message) {
        String prefix = prefix(Level.ERROR);
        return prefix + message.replace("\n", "\n" + prefix);
    }

    String prefix(Level level) {
        if (!journal) {
            return "";
        }
        return switch (level.toInt()) {
            case Level.ERROR_INT -> "<3>";
            case Level.WARN_INT -> "<4>";
            case Level.INFO_INT -> "<6>";
            default -> "<7>";
        };
    }

    String logbackTarget() {
        return logbackTarget;
    }

    /**
     * Whether this file descriptor is connected to journald. {@code JOURNAL_STREAM} alone does not prove that, because
     * a process whose output is redirected inherits the variable too.
     */
    private static boolean isJournal(int descriptor) {
        String journal = System.getenv("JOURNAL_STREAM");
        if (journal == null) {
            return false;
        }
        try {
            Map<String, Object> file = Files.readAttributes(Path.of("/proc/self/fd/" + descriptor), "unix:dev,ino");
            return journal.equals(file.get("dev") + ":" + file.get("ino"));
        } catch (IOException closed) {
            return false;
        }
    }
}
