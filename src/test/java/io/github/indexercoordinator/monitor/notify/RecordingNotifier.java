package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.config.LiveConfiguration;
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

/** A node's real notifier and routing for one target. Passes each problem of each message to a recorder. */
public final class RecordingNotifier {
    static final MessageText TEXT = new MessageText("web1", "", Map.of(), new NextStep("", Path.of("/c.yaml")));

    private final TargetNotifier notifier;
    private final LiveConfiguration live;

    /** One problem of a delivered message. */
    public record Message(Problem problem, Optional<Resolution> resolution, String mail) {
        public boolean resolved() {
            return resolution.isPresent();
        }
    }

    public RecordingNotifier(
            SharedRecords records, LiveConfiguration live, InstantSource clock, Consumer<Message> recorder) {
        this.live = live;
        Channel channel = new Channel("recorder", "recorder", 1, notification -> {
            notification
                    .items()
                    .forEach(item -> recorder.accept(
                            new Message(item.problem(), item.resolution(), TEXT.forMail(notification))));
            return Future.succeededFuture(Optional.empty());
        });
        notifier = new TargetNotifier(
                channel, records, Future::succeededFuture, live.current().node(), clock);
    }

    public void update(HealthReport report) {
        notifier.update(
                report,
                new Routing(NotifySettings.Filter.ALL, live.current()),
                live.current().notifications().remind());
    }

    public Future<?> close() {
        return notifier.close();
    }
}
