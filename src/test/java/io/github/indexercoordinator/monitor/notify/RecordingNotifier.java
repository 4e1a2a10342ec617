package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.config.NotifySettings;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.monitor.rules.Resolution;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A node's real notifier for one target, which accepts every message and passes its problems to a recorder. */
public final class RecordingNotifier {
    static final MessageText TEXT = new MessageText("web1", "", Map.of(), new NextStep("", Path.of("/c.yaml")));

    private final TargetNotifier notifier;

    /** One problem of a delivered message. */
    public record Message(Problem problem, Optional<Resolution> resolution, String mail) {
        public boolean resolved() {
            return resolution.isPresent();
        }
    }

    public RecordingNotifier(SharedRecords records, String node, InstantSource clock, Consumer<Message> recorder) {
        Channel channel = new Channel("recorder", "recorder", 1, notification -> {
            notification
                    .items()
                    .forEach(item -> recorder.accept(
                            new Message(item.problem(), item.resolution(), TEXT.forMail(notification))));
            return Future.succeededFuture(Optional.empty());
        });
        notifier = new TargetNotifier(channel, records, Future::succeededFuture, node, clock);
    }

    public void update(HealthReport report) {
        notifier.update(report, problem -> true, NotifySettings.DEFAULT.remind());
    }

    public Future<?> close() {
        return notifier.close();
    }
}
