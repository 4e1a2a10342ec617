package io.github.indexercoordinator.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;

/** Tests that a ledger written by another version keeps its unknown values when this version rewrites it. */
final class LedgerFormatTest {
    private static final LedgerField<Integer> COUNT = new LedgerField<>(
            "count",
            count -> JsonObject.of("n", count),
            json -> json.getInteger("n").intValue());
    private static final Copy NEWER = Copy.of("""
            {"fence":5,"run":"web1:1:a","wanted":6,"pause":1,"pausedUntil":99,"quota":{"left":[1]},
             "last":{"node":"web1","startedAt":3,"reason":"preempted","cpu":{"ms":7}},"next":{"at":4,"priority":2}}""");

    @Test
    void unknownValuesSurviveARewrite() {
        assertThat(NEWER.fault()).isEmpty();
        assertThat(NEWER.ledger().pause().untilMicros()).isEqualTo(99);
        assertThat(NEWER.textOf(NEWER.ledger().paused(Pause.NONE)))
                .contains("\"format\":2", "\"reason\":\"preempted\"", "\"cpu\":{\"ms\":7}", "\"priority\":2")
                .contains("\"quota\":{\"left\":[1]}");
    }

    @Test
    void storedTextKeepsItsOrderAndEscapes() {
        String text = """
        {"format":2,"fence":5,"run":"w\\"eb:1:a","last":{"node":"w\\\\é\\n\\u001B","reason":"queued","cpu":null},\
        "wanted":6,"next":{"at":4,"priority":2.5},"ids":{"a":0,"b":6},\
        "fields":{"count":{"fence":5,"revision":1,"value":{"n":1}},"empty":{"value":{}}},"quota":{"left":[1]}}""";
        Copy copy = Copy.of(text);

        assertThat(LedgerText.write(copy.ledger(), copy.unknown())).isEqualTo(text);
    }

    @Test
    void unknownDetailsOfARunAreNotAttributedToTheNextRun() {
        RunInfo info = RunInfo.started("web1", Ledger.Request.NONE, RunInfo.Reason.TRIGGER, 9000);
        assertThat(NEWER.textOf(NEWER.ledger().started(new LastRun(9, "web1:1:b", 1, info))))
                .contains("quota")
                .doesNotContain("preempted", "cpu", "priority");
    }

    @Test
    void oneValueOfTheWrongTypeDoesNotDiscardThePause() {
        Copy copy = Copy.of("{\"pause\":1,\"pausedUntil\":99,\"last\":{\"attempt\":\"two\"}}");
        assertThat(copy.ledger().pause().untilMicros()).isEqualTo(99);
        assertThat(copy.fault().orElseThrow().summary()).contains("corrupt", "attempt");
    }

    @Test
    void ledgerFieldsMergeByFenceAndThenByRevision() {
        Ledger first = Ledger.NONE.with(COUNT, 5, 9);
        Ledger revised = Copy.of(Copy.NONE.textOf(first.with(COUNT, 5, 1))).ledger();
        Ledger laterRun = Ledger.NONE.with(COUNT, 6, 0);

        assertThat(first.merge(revised)).isEqualTo(revised.merge(first));
        assertThat(first.merge(revised).get(COUNT, 5)).contains(1);
        assertThat(revised.merge(laterRun).get(COUNT, 5)).isEmpty();
        assertThat(laterRun.with(COUNT, 5, 3)).isEqualTo(laterRun);
        assertThat(revised.with(COUNT, 5, 1)).isEqualTo(revised);
    }

    @Test
    void aFieldThatCannotBeDecodedIsAbsent() {
        Copy copy = Copy.of("{\"fields\":{\"count\":{\"fence\":1,\"value\":{\"n\":\"many\"}}}}");
        assertThat(copy.ledger().get(COUNT)).isEmpty();
    }
}
