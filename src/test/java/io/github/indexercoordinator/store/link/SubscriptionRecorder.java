package io.github.indexercoordinator.store.link;

import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records a subscription's callbacks in order. */
final class SubscriptionRecorder implements RedisSubscription.Listener {
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final List<LinkFailure> losses = new CopyOnWriteArrayList<>();

    @Override
    public void confirmed() {
        events.add("confirmed");
    }

    @Override
    public void lost(LinkFailure cause) {
        losses.add(cause);
        events.add("lost " + cause.kind() + cause.code());
    }

    @Override
    public void message(String channel, Buffer payload) {
        events.add(channel + " " + payload);
    }

    @Override
    public void oversized(String channel, int bytes) {
        events.add(channel + " of " + bytes + " bytes");
    }

    List<String> events() {
        return List.copyOf(events);
    }

    List<LinkFailure> losses() {
        return List.copyOf(losses);
    }

    long count(String what) {
        return events.stream().filter(what::equals).count();
    }
}
