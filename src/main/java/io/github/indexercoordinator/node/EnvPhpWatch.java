package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.EnvPhpFollower;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.magento.MagentoModule;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.DeliveryOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks Magento's {@code env.php} soon after an edit, and also once a minute to detect changes in the files that it
 * includes. The check needs no lock store, because MySQL may be refusing the old password.
 */
final class EnvPhpWatch extends VerticleBase {
    /** Short enough that a lease survives a password rotation that also closes the connections. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

    private static final long POLLS_PER_CHECK = Duration.ofMinutes(1).dividedBy(POLL_INTERVAL);

    private final EnvPhpFollower follower;
    private @Nullable RepeatingTimer timer;
    private Map<String, Object> checkedAttributes = Map.of();
    private int pollsSinceCheck;

    EnvPhpWatch(EnvPhpFollower follower) {
        this.follower = follower;
    }

    @Override
    public Future<?> start() {
        timer = new RepeatingTimer(
                new VertxTimers(vertx),
                "the check of env.php",
                () -> POLL_INTERVAL,
                () -> Future.fromCompletionStage(FileAccess.inBackground(this::poll), context)
                        .onSuccess(this::followApplicationLock));
        timer.start();
        return Future.succeededFuture();
    }

    @Override
    public Future<?> stop() {
        if (timer != null) {
            timer.cancel();
        }
        return Future.succeededFuture();
    }

    /** The lock decides whether the indexing jobs are enabled, and a discovery updates the jobs. */
    private void followApplicationLock(boolean checked) {
        if (checked && follower.hasNewApplicationLock()) {
            vertx.eventBus().publish(MagentoModule.DISCOVER, "", new DeliveryOptions().setLocalOnly(true));
        }
    }

    /** Checks the file if it has changed or the periodic check is due, and returns whether it did so. Blocks. */
    synchronized boolean poll() {
        Map<String, Object> attributes = attributesOf(follower.file());
        pollsSinceCheck++;
        if (attributes.equals(checkedAttributes) && pollsSinceCheck < POLLS_PER_CHECK) {
            return false;
        }
        checkedAttributes = attributes;
        pollsSinceCheck = 0;
        follower.check();
        return true;
    }

    private static Map<String, Object> attributesOf(Path file) {
        try {
            return FileAccess.to(file).call(() -> Files.readAttributes(file, "fileKey,lastModifiedTime,size"));
        } catch (IOException unreadable) {
            return Map.of();
        }
    }
}
