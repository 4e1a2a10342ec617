package io.github.indexercoordinator.node.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.Limits;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.ext.web.handler.HttpException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryReadLimiterTest {
    private final HistoryReadLimiter limiter = new HistoryReadLimiter();
    private final List<Promise<String>> begun = new ArrayList<>();

    @Test
    void concurrentHistoryReadsAreLimitedAndTheNewestGoesFirst() {
        List<Future<String>> answers = ask(Limits.HISTORY_READERS + 2);
        assertEquals(Limits.HISTORY_READERS, begun.size());

        begun.get(0).fail("silent");

        assertTrue(answers.get(0).failed());
        begun.get(Limits.HISTORY_READERS).complete("the newest");
        assertEquals("the newest", answers.get(answers.size() - 1).result());
        assertFalse(answers.get(answers.size() - 2).isComplete());
    }

    @Test
    void oldestWaitingReadIsRejectedWhenTheQueueIsFull() {
        List<Future<String>> answers = ask(Limits.HISTORY_READERS + Limits.HISTORY_WAITING + 1);

        assertEquals(1, answers.stream().filter(Future::isComplete).count());
        assertEquals(503, ((HttpException) answers.get(Limits.HISTORY_READERS).cause()).getStatusCode());
    }

    private List<Future<String>> ask(int count) {
        List<Future<String>> answers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            answers.add(limiter.submit(() -> {
                Promise<String> answer = Promise.promise();
                begun.add(answer);
                return answer.future();
            }));
        }
        return answers;
    }
}
