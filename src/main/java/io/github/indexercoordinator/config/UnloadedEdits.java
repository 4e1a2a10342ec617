package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.yaml.YamlParser;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a node's configuration files differ from those that it has loaded. It compares their text instead of
 * loading them, because a load needs much memory and may run PHP. Thread-safe.
 */
public final class UnloadedEdits {
    private static final Logger LOG = LoggerFactory.getLogger(UnloadedEdits.class);
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final LiveConfiguration live;
    private final InstantSource clock;
    private Instant lastStart;
    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
    private volatile Optional<Comparison> latest = Optional.empty();

    /** @param since when a check first found a difference; further edits do not change it */
    private record Comparison(ConfigurationFile loaded, List<ConfigurationFile> found, Optional<Instant> since) {
        @SuppressWarnings("ReferenceEquality") // Each reload creates a new object, whereas a discovery keeps it.
        boolean isAbout(EffectiveSettings settings) {
            return loaded == settings.sources().get(0);
        }
    }

    public UnloadedEdits(LiveConfiguration live, InstantSource clock) {
        this.live = live;
        this.clock = clock;
        lastStart = clock.instant();
    }

    /**
     * Returns since when the files have differed, and starts a check in the background if one is due. Does not block.
     * Empty if the last reload has failed, because {@link ReloadStatus} reports that.
     */
    public synchronized Optional<Instant> poll() {
        boolean isReported = !live.reloadStatus().errors().isEmpty();
        if (isReported || live.current().file().equals(CodeSettings.NO_FILE)) {
            return Optional.empty();
        }
        Instant now = clock.instant();
        if (running.isDone() && Duration.between(lastStart, now).abs().compareTo(INTERVAL) >= 0) {
            lastStart = now;
            running = FileAccess.inBackground(this::check).exceptionally(cause -> {
                LOG.debug("could not compare the configuration files", cause);
                return Optional.empty();
            });
        }
        return latest.filter(last -> last.isAbout(live.current().settings())).flatMap(Comparison::since);
    }

    /** Compares the files now. Blocks. If a file system does not respond, it throws and keeps the previous result. */
    Optional<Instant> check() throws FileAccess.NoResponseException {
        EffectiveSettings active = live.current().settings();
        Optional<Comparison> previous = latest.filter(last -> last.isAbout(active));
        Optional<Instant> since = previous.flatMap(Comparison::since);
        List<ConfigurationFile> found = read(active);
        if (previous.filter(last -> last.found().equals(found)).isPresent()) {
            return since;
        }
        if (haveSameContent(active.sources(), found)) {
            since = Optional.empty();
        } else if (since.isEmpty()) {
            since = Optional.of(clock.instant());
        }
        latest = Optional.of(new Comparison(active.sources().get(0), found, since));
        return since;
    }

    /** The files that a reload would read. Empty if the main file is unreadable, or the files are too large. */
    private static List<ConfigurationFile> read(EffectiveSettings active) throws FileAccess.NoResponseException {
        ConfigurationFile loaded = active.sources().get(0);
        try {
            ConfigurationFile main = ConfigurationFile.withinLimit(loaded.path(), () -> readIfRegular(loaded));
            return IncludeSearch.readAgain(main, active);
        } catch (ConfigurationException unreadable) {
            if (unreadable.getCause() instanceof FileAccess.NoResponseException hung) {
                throw hung;
            }
            return List.of();
        }
    }

    /** A main file that is a pipe, or a temporary file that was deleted after the start, counts as unchanged. */
    private static ConfigurationFile readIfRegular(ConfigurationFile loaded) throws ConfigurationException {
        if (!Files.isRegularFile(loaded.path())) {
            return loaded;
        }
        return ConfigurationFile.readIncluded(loaded.path());
    }

    private static boolean haveSameContent(List<ConfigurationFile> loaded, List<ConfigurationFile> found) {
        return loaded.size() == found.size()
                && IntStream.range(0, loaded.size())
                        .allMatch(at -> YamlParser.isSameExceptForComments(
                                loaded.get(at).text(), found.get(at).text()));
    }
}
