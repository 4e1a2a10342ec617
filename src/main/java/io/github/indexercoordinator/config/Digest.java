package io.github.indexercoordinator.config;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Computes message digests of strings, for use as identifiers. */
public final class Digest {
    private Digest() {}

    /**
     * Returns the digest of the text's UTF-8 bytes in hexadecimal.
     *
     * @param algorithm {@code SHA-256}, or another algorithm that every JVM supports
     */
    public static String hex(String algorithm, String text) {
        try {
            byte[] digest = MessageDigest.getInstance(algorithm).digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalArgumentException("unsupported digest algorithm " + algorithm, e);
        }
    }
}
