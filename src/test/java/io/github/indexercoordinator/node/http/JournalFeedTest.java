package io.github.indexercoordinator.node.http;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.CoordinatorEvent.StoreDown;
import io.github.indexercoordinator.event.CoordinatorEvent.StoreUp;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.RecentEvents;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class JournalFeedTest {
    private final RecentEvents memory = new RecentEvents(new EventJson("web1"), InstantSource.system());

    @Test
    void newSubscriberReceivesAnEventThatCoincidesWithTheResponseHeaders(Vertx vertx) throws IOException {
        Router router = Router.router(vertx);
        router.route().handler(request -> {
            request.addHeadersEndHandler(sent -> memory.publish(new StoreDown(memory.now(), "redis", "down"), false));
            request.next();
            memory.publish(new StoreUp(memory.now(), "mysql"), false);
        });
        HttpServer server = vertx.createHttpServer().requestHandler(router);
        answer(vertx.deployVerticle(context -> {
            new EventRoutes(vertx, "web1", memory, Optional.of(position -> Future.failedFuture("down"))).mount(router);
            return server.listen(0, "127.0.0.1");
        }));

        assertThat(new SseSubscriber(server.actualPort(), "").namesUntil("store-up mysql"))
                .containsExactly("store-down redis", "store-up mysql");
    }
}
