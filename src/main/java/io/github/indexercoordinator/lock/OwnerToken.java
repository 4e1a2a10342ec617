package io.github.indexercoordinator.lock;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Creates and parses the value of a lock, {@code <node>:<pid>:<run id>}. Ownership depends only on the whole token. Its
 * parts show an operator who holds the lock.
 */
public final class OwnerToken {
    /** The prefix of a revoked run's token, until that run has stopped or its lease has ended. */
    public static final String REVOKED = "revoked:";

    // Matched from the right, so that a node's name may contain any character.
    private static final Pattern FORM = Pattern.compile("(.+):(\\d+):([0-9a-z]{16})", Pattern.DOTALL);
    private static final int RANDOM_BYTES = 10;
    private static final int LONGEST_NODE = 36;

    private OwnerToken() {}

    /**
     * A new, unique token with 80 random bits, at most 64 bytes long.
     *
     * @param random should be a {@link java.security.SecureRandom}. The type is {@link Random} because that class is
     *     thread-safe. A generator that is not could give two concurrent runs the same token.
     */
    public static String create(String node, long pid, Random random) {
        byte[] bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        String digits = new BigInteger(1, bytes).toString(32);
        return cut(node) + ":" + pid + ":" + "0".repeat(16 - digits.length()) + digits;
    }

    private static String cut(String node) {
        int end = node.length();
        while (node.substring(0, end).getBytes(StandardCharsets.UTF_8).length > LONGEST_NODE) {
            end--;
        }
        return node.substring(0, end);
    }

    /** The run id in a token. For an external program's token, the whole token. */
    public static String runId(String token) {
        Matcher matcher = FORM.matcher(token);
        return matcher.matches() ? matcher.group(3) : token;
    }

    /** The node that created a token; empty if the token is revoked or belongs to an external program. */
    public static Optional<String> node(String token) {
        Matcher matcher = FORM.matcher(token);
        return matcher.matches() && !revoked(token) ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    public static boolean revoked(String owner) {
        return owner.startsWith(REVOKED);
    }
}
