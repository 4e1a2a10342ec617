package io.github.indexercoordinator.store.link;

import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records a subscription's callbacks in order. */
final class SubscriptionRecorder implements RedisSubscription.Listener {
    private final List<String> told = new CopyOnWriteArrayList<>();
    private final List<LinkFailure> losses = new CopyOnWriteArrayList<>();

    @Override
    public void confirmed() {
        told.add("confirmed");
    }

    @Override
    public void lost(LinkFailure cause) {
        losses.add(cause);
        told.add("lost " + cause.kind() + cause.code());
    }

    @Override
    public void message(String channel, Buffer payload) {
        told.add(channel + " " + payload);
    }

    @Override
    public void oversized(String channel, int bytes) {
        told.add(channel + " of " + bytes + " bytes");
    }

    List<String> told() {
        return List.copyOf(told);
    }

    List<LinkFailure> losses() {
        return List.copyOf(losses);
    }

    long count(String what) {
        return told.stream().filter(what::equals).count();
    }
}
