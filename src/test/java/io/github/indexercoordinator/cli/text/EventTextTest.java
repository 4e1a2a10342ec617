package io.github.indexercoordinator.cli.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.TimeZone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EventTextTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'event':'lock-won','runId':'r1'}                                   | started, run r1",
                "{'event':'skipped','reason':'held','holder':'web2','remainingMs':1} | skipped, held by web2, 1 s of its lease left",
                "{'event':'skipped','reason':'held','holder':null,'holderOwner':'x'} | skipped, held by x",
                "{'event':'skipped','reason':'held','holder':null,'holderOwner':'revoked:web2:7:0123456789abcdef'} | skipped, held by a cancelled run",
                "{'event':'lock-revoked','by':'a@b','holder':'web2'}                 | cancelled by a@b, was held by web2",
                "{'event':'lock-won','reason':'takeover','previousNode':'web2','runId':'r1'} | took over from web2, run r1",
                "{'event':'skipped','reason':'duplicate','holder':null}              | skipped, duplicate",
                "{'event':'skipped','reason':'unavailable'}                          | skipped, lock store unavailable",
                "{'event':'released','outcome':'succeeded','exitCode':0,'durationMs':61000} | succeeded after 61 s",
                "{'event':'released','outcome':'failed','exitCode':3}                | failed, exit code 3",
                "{'event':'released','outcome':'failed','exitCode':'3','durationMs':{}} | failed",
                "{'event':'released','outcome':'failed','detail':'needs-repair','exitCode':1} | failed (needs-repair), exit code 1",
                "{'event':'released','outcome':'failed','exitCode':137}              | failed, killed by signal 9, possibly out of memory",
                "{'event':'released','outcome':'interrupted','exitCode':143}         | interrupted, exit code 143",
                "{'event':'lock-lost','cause':'taken'}                               | lost its lock, taken",
                "{'event':'queued','reason':'group'}                                 | queued, waiting for its group",
                "{'event':'store-down','store':'redis','error':'no'}                 | redis is unavailable: no",
                "{'event':'store-up','store':'redis'}                                | redis is available again",
                "{'event':'trigger-rejected','error':'no'}                           | rejected, no",
                "{'event':'of-a-later-version'}                                      | of-a-later-version",
            })
    void eachEventTypeIsRenderedAsOneLine(String event, String text) {
        JsonObject json =
                new JsonObject(event.replace('\'', '"')).put("node", "web1").put("indexer", "price");
        assertEquals("web1: price " + text, EventText.line(json));
    }

    @Test
    void timestampsInTextAreConvertedToTheLocalZone() {
        TimeZone here = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        try {
            assertEquals("since 2026-12-18 12:04:05, often", EventText.local("since 2026-12-18T03:04:05.678Z, often"));
        } finally {
            TimeZone.setDefault(here);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 0 s", "1, 1 s", "1000, 1 s", "1001, 2 s"})
    void remainingTimeIsRoundedUpToWholeSeconds(long millis, String text) {
        assertEquals(text, EventText.seconds(Duration.ofMillis(millis)));
    }
}
