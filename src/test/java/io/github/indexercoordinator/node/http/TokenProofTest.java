package io.github.indexercoordinator.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.testing.FaultyRecordStore;
import io.github.indexercoordinator.testing.ForgetfulRecordStore;
import io.github.indexercoordinator.testing.TestKeys;
import io.github.indexercoordinator.testing.VirtualTime;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenProofTest {
    private static final Secret TOKEN = new Secret("a token");
    private static final String REQUEST = "GET /api/indexers";

    private final VirtualTime time = new VirtualTime();
    private final ForgetfulRecordStore contents =
            new ForgetfulRecordStore(() -> time.now().toNanos() / 1000);
    private final FaultyRecordStore store = new FaultyRecordStore(contents);
    private final SharedRecords records = new SharedRecords(List.of(store), 1);
    private final TokenProof node = start(time);

    private TokenProof start(BootClock clock) {
        ChallengeKeys keys = new ChallengeKeys(records, time, clock);
        keys.poll();
        return new TokenProof(TOKEN, keys);
    }

    private static String proofFor(TokenProof challenger) {
        return TokenProof.answer(TOKEN, challenger.challenge(), REQUEST);
    }

    @Test
    void proofIsValidOnlyForItsRequestAndAShortTime() {
        String answer = TokenProof.answer(TOKEN, node.challenge(), REQUEST);

        assertTrue(node.accepts(answer, REQUEST));
        assertFalse(node.accepts(answer, "PUT /api/pauses/price"));
        time.advance(Duration.ofSeconds(31));
        assertFalse(node.accepts(answer, REQUEST));
    }

    @Test
    void proofNeedsTheTokenAndAChallengeOfThisFleet() {
        TokenProof other = new TokenProof(TOKEN, TestKeys.inMemory());

        assertNotEquals(node.challenge(), other.challenge());
        assertFalse(node.accepts(TokenProof.answer(TOKEN, other.challenge(), REQUEST), REQUEST));
        assertFalse(node.accepts(TokenProof.answer(new Secret("a guess"), node.challenge(), REQUEST), REQUEST));
    }

    @Test
    void challengeCannotBeMovedToALaterTime() {
        String later = node.challenge().replaceFirst("[0-9]+-", "600000-");
        time.advance(Duration.ofMinutes(10));

        assertThat(node.challenge()).startsWith("Proof 600000-");
        assertThat(node.accepts(TokenProof.answer(TOKEN, later, REQUEST), REQUEST))
                .isFalse();
    }

    @Test
    @Tag("gate")
    void proofsStayValidAcrossNodesThroughKeyRotationsAndAnOutage() {
        time.advance(Duration.ofSeconds(25));
        TokenProof other = start(() -> time.now().plusDays(3));

        for (int step = 0; step < 1500; step++) {
            store.down = step > 600;
            List<String> proofs = List.of(proofFor(node), proofFor(other));
            time.advance(Duration.ofSeconds(20));
            assertThat(proofs).allMatch(proof -> node.accepts(proof, REQUEST) && other.accepts(proof, REQUEST));
        }
    }

    @Test
    void leakedKeyExpires() {
        ChallengeKeys leaked = new ChallengeKeys(records, time, time);
        assertThat(leaked.lookUp().succeeded()).isTrue();
        TokenProof impostor = new TokenProof(TOKEN, leaked);
        assertThat(node.accepts(proofFor(impostor), REQUEST)).isTrue();

        time.advance(Duration.ofMinutes(125));

        assertThat(node.accepts(proofFor(impostor), REQUEST)).isFalse();
        assertThat(records.list("challenge-key").result()).hasSize(2);
    }

    @Test
    void nodeStartedInAnOutageAcceptsItsOwnChallengesAndSharesKeysLater() {
        store.down = true;
        TokenProof late = start(time);
        String early = proofFor(late);
        assertThat(late.accepts(early, REQUEST)).isTrue();
        store.down = false;
        time.advance(Duration.ofSeconds(1));

        assertThat(late.loadKeys("", REQUEST).succeeded()).isTrue();

        assertThat(late.accepts(early, REQUEST)).isTrue();
        assertThat(node.accepts(proofFor(late), REQUEST)).isTrue();
    }

    @Test
    void ownChallengeDoesNotWaitForAnUnresponsiveStore() {
        contents.forget();
        store.writeGate = Promise.promise().future();
        TokenProof late = start(time);

        assertThat(late.loadKeys(proofFor(late), REQUEST).succeeded()).isTrue();
    }

    @Test
    void unknownKeyIsLookedUpOncePerSecondAndOnlyWithTheToken() {
        contents.forget();
        TokenProof other = start(time);
        String guess = TokenProof.answer(new Secret("a guess"), other.challenge(), REQUEST);
        String proof = proofFor(other);
        assertThat(node.loadKeys(guess, REQUEST).succeeded()).isTrue();

        Future<Void> lookup = node.loadKeys(proof, REQUEST);
        assertThat(node.loadKeys(proof, REQUEST)).isSameAs(lookup);
        assertThat(node.accepts(proof, REQUEST)).isFalse();
        time.advance(Duration.ofSeconds(1));

        assertThat(lookup.succeeded()).isTrue();
        assertThat(node.accepts(proof, REQUEST)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Proof", "Proof 1-2 3", "Proof  ", "Basic a-token", "Proof 999999999999999999999-aa 1"})
    void malformedProofIsRejected(String header) {
        assertFalse(node.accepts(header, REQUEST));
    }
}
