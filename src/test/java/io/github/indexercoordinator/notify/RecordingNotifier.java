package io.github.indexercoordinator.notify;

import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.fleet.Problem;
import io.github.indexercoordinator.fleet.rules.HealthReport;
import io.github.indexercoordinator.records.SharedRecords;
import io.vertx.core.Future;
import java.time.InstantSource;
import java.util.function.Consumer;

/** A node's real notifier for one target, which accepts every message and passes its problems to a recorder. */
public final class RecordingNotifier {
    private final TargetNotifier notifier;

    /** One problem of a delivered message. */
    public record Message(Problem problem, boolean resolved) {}

    public RecordingNotifier(SharedRecords records, String node, InstantSource clock, Consumer<Message> recorder) {
        Channel channel = new Channel("recorder", "recorder", 1, notification -> {
            boolean resolved = notification.status() == Notification.Status.RESOLVED;
            notification.problems().forEach(problem -> recorder.accept(new Message(problem, resolved)));
            return Future.succeededFuture();
        });
        notifier = new TargetNotifier(channel, records, node, clock);
    }

    public void update(HealthReport report) {
        notifier.update(report, NotifySettings.DEFAULT);
    }

    public Future<?> close() {
        return notifier.close();
    }
}
