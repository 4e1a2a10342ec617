package io.github.indexercoordinator.cli.reindex;

import io.github.indexercoordinator.cli.text.CommandOutput;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.magento.MagentoModule.Indexes.Status;
import io.github.indexercoordinator.time.BootClock;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Prints each index as its rebuild starts and ends. On a terminal, it keeps a progress bar below all output. */
public final class ReindexProgress implements CommandOutput {
    private static final int BAR_WIDTH = 20;
    private static final String CLEAR_LINE = "\r\033[K";

    private final CommandOutput out;
    private final List<String> indexes;
    private final BootClock clock;
    private final Optional<PrintWriter> terminal;
    private final Map<String, Duration> started = new LinkedHashMap<>();
    private final Set<String> rebuilt = new HashSet<>();
    private boolean barShown;

    /**
     * Creates the progress display for these indexes.
     *
     * @param terminal standard output, if it is a terminal
     */
    public ReindexProgress(CommandOutput out, List<String> indexes, BootClock clock, Optional<PrintWriter> terminal) {
        this.out = out;
        this.indexes = indexes;
        this.clock = clock;
        this.terminal = terminal;
    }

    /** Prints what has changed since the previous call. A fast rebuild can start and end between two calls. */
    synchronized void show(Map<String, Status> states) {
        states.forEach((index, status) -> {
            if (status != Status.VALID && rebuilt.remove(index)) {
                say(index + ": invalidated again");
            }
            boolean active = status == Status.WORKING || status == Status.VALID;
            if (active && !rebuilt.contains(index) && started.putIfAbsent(index, clock.now()) == null) {
                say(index + ": started");
            }
            if (status != Status.WORKING) {
                Optional.ofNullable(started.remove(index)).ifPresent(start -> ended(index, status, start));
            }
        });
        if (terminal.isPresent()) {
            int filled = rebuilt.size() * BAR_WIDTH / indexes.size();
            draw(CLEAR_LINE
                    + "[%s%s] %d/%d %s"
                            .formatted(
                                    "#".repeat(filled),
                                    "-".repeat(BAR_WIDTH - filled),
                                    rebuilt.size(),
                                    indexes.size(),
                                    started.keySet().stream().findFirst().orElse("")));
            barShown = true;
        }
    }

    private void ended(String index, Status status, Duration start) {
        if (status == Status.VALID) {
            rebuilt.add(index);
            Duration took = clock.now().minus(start);
            say(index + ": rebuilt in " + (took.toSeconds() == 0 ? "under 1 s" : TimeText.fine(took)));
        } else {
            say(index + ": not rebuilt");
        }
    }

    /** The indexes that were not seen to be rebuilt. */
    synchronized List<String> remaining() {
        return indexes.stream().filter(index -> !rebuilt.contains(index)).toList();
    }

    @Override
    public synchronized void print(Collection<String> lines) {
        clearBar();
        out.print(lines);
    }

    @Override
    public synchronized void say(String text) {
        clearBar();
        out.say(text);
    }

    @Override
    public synchronized void note(@Nullable String text) {
        clearBar();
        out.note(text);
    }

    synchronized void clearBar() {
        if (barShown) {
            barShown = false;
            draw(CLEAR_LINE);
        }
    }

    private void draw(String text) {
        terminal.ifPresent(writer -> writer.append(text).flush());
    }
}
