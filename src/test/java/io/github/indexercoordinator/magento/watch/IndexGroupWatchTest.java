package io.github.indexercoordinator.magento.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests when rows of the {@code index} group in {@code cron_schedule} are reported as a problem. */
final class IndexGroupWatchTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    private Instant lastRow = START;
    private final IndexGroupWatch watch =
            new IndexGroupWatch(since -> Future.succeededFuture(!lastRow.isBefore(since)), START);

    private Optional<Integer> problemsAt(int seconds) {
        return watch.poll(Optional.of("index_cron"), START.plusSeconds(seconds))
                .result()
                .map(List::size);
    }

    @Test
    void indexGroupRowsFromBeforeTheStartNeitherOpenNorResolveAProblem() {
        assertThat(problemsAt(3)).isEmpty();
        assertThat(problemsAt(301)).contains(0);
    }

    @Test
    void newIndexGroupRowIsAProblemForFiveMinutes() {
        lastRow = START.plusSeconds(60);

        assertThat(problemsAt(90)).contains(1);
        assertThat(problemsAt(360)).contains(1);
        assertThat(problemsAt(361)).contains(0);
    }

    @Test
    void indexGroupRowsFromBeforeAReloadOpenNoProblem() {
        lastRow = START.plusSeconds(60);
        assertThat(watch.poll(Optional.empty(), START.plusSeconds(90)).result()).contains(List.of());
        lastRow = START.plusSeconds(120);

        assertThat(problemsAt(150)).isEmpty();
    }
}
