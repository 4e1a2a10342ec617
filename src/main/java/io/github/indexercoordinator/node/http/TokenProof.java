package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Secret;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Lets a command prove that it knows the token without sending it, because any process can listen on a node's port
 * while the node is down. The node sends a challenge, and the command responds with a keyed hash (HMAC-SHA256) of the
 * challenge and the request. The proof is therefore useless for a different request, and an intermediary does not learn
 * the token.
 */
public final class TokenProof {
    /** The prefix of a challenge in {@code WWW-Authenticate}, and of a proof in {@code Authorization}. */
    public static final String SCHEME = "Proof ";

    private static final Duration FRESH = Duration.ofSeconds(30);
    private static final String ALGORITHM = "HmacSHA256";
    private static final Pattern PROOF = Pattern.compile(SCHEME + "([0-9]{1,18})-([0-9a-f]{64}) [0-9a-f]{64}");

    private final Secret token;
    /**
     * Challenges are signed with separate keys, because a signature made with the token would help to guess the token.
     */
    private final ChallengeKeys keys;

    /** @param time the key's age in milliseconds when the challenge was made */
    private record Challenge(long time, String signature) {
        static Challenge of(ChallengeKeys.Key key, long time) {
            return new Challenge(time, hash(key.secret(), Long.toString(time)));
        }

        String header() {
            return SCHEME + time + "-" + signature;
        }
    }

    TokenProof(Secret token, ChallengeKeys keys) {
        this.token = token;
        this.keys = keys;
    }

    /** Returns a new challenge, as a value for {@code WWW-Authenticate}. */
    String challenge() {
        return Challenge.of(keys.current(), keys.age(keys.current()).toMillis()).header();
    }

    /**
     * Loads the keys that a request needs. Only a client that knows the token can cause the lookup of an unknown key.
     * Never fails.
     */
    Future<Void> loadKeys(String authorization, String request) {
        Optional<Challenge> challenge = answered(authorization, request);
        if (challenge.isEmpty()) {
            return keys.joinFleet();
        }
        if (signer(challenge.get()).isEmpty()) {
            return keys.lookUp();
        }
        return Future.succeededFuture();
    }

    /** Whether a header answers a recent challenge of any node, for this request. */
    boolean accepts(String authorization, String request) {
        return answered(authorization, request).filter(this::isFresh).isPresent();
    }

    private boolean isFresh(Challenge challenge) {
        return signer(challenge)
                .filter(key -> Math.abs(keys.age(key).toMillis() - challenge.time()) < FRESH.toMillis())
                .isPresent();
    }

    /**
     * Returns the challenge that a header answers with the right token. The challenge itself is not verified here, so
     * an impostor node may have issued it.
     */
    private Optional<Challenge> answered(String authorization, String request) {
        Matcher proof = PROOF.matcher(authorization);
        if (!proof.matches()) {
            return Optional.empty();
        }
        return Optional.of(new Challenge(Long.parseLong(proof.group(1)), proof.group(2)))
                .filter(challenge -> equal(authorization, answer(token, challenge.header(), request)));
    }

    private Optional<ChallengeKeys.Key> signer(Challenge challenge) {
        return keys.accepted().stream()
                .filter(key -> equal(
                        challenge.signature(),
                        Challenge.of(key, challenge.time()).signature()))
                .findAny();
    }

    /**
     * Returns the {@code Authorization} value that answers a challenge.
     *
     * @param challenge the challenge from {@code WWW-Authenticate}
     * @param request the request's method and URI, such as {@code GET /api/indexers}
     */
    public static String answer(Secret token, String challenge, String request) {
        return challenge + " " + hash(token, challenge + " " + request);
    }

    /**
     * Compares in constant time. The duration of an ordinary comparison would reveal the position of the first wrong
     * character.
     */
    static boolean equal(String one, String other) {
        return MessageDigest.isEqual(one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
    }

    private static String hash(Secret key, String text) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key.value().getBytes(StandardCharsets.UTF_8), ALGORITHM));
            return HexFormat.of().formatHex(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }
}
