package io.github.indexercoordinator.config;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.HexFormat;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds known secrets in a text, also if they are percent-encoded or cut short before an ellipsis. The secrets are
 * sorted, so each character of the text narrows them to a range, and their number hardly affects the cost. Immutable.
 */
final class SecretIndex {
    /** The minimum length of a secret. Masking shorter values would garble ordinary words. */
    static final int MIN_LENGTH = 4;

    static final SecretIndex EMPTY = new SecretIndex(new String[0]);

    private static final int MAX_CUT_LENGTH = 128;
    private static final int ESCAPE_LENGTH = 3;
    private static final int HASH_MASK = 0xFFFF;

    private final String[] sorted;
    /** The hashes of the secrets' first characters, which rule out most positions of a text without a search. */
    private final BitSet beginnings = new BitSet();

    /**
     * The secrets from index {@code from} to before {@code to}, whose first {@code length} characters match the text
     * before {@code position}.
     */
    private record Candidates(int from, int to, int length, int position) {}

    private SecretIndex(String[] sorted) {
        this.sorted = sorted;
        for (String secret : sorted) {
            beginnings.set(hash(secret, 0));
        }
    }

    /** An index that also has these secrets, each of at least {@link #MIN_LENGTH} characters. */
    SecretIndex with(Collection<String> more) {
        return new SecretIndex(Stream.concat(Arrays.stream(sorted), more.stream())
                .sorted()
                .distinct()
                .toArray(String[]::new));
    }

    /** Sets the positions of all secrets in the text. */
    void mark(String text, BitSet hidden) {
        for (int start = 0; sorted.length > 0 && start + MIN_LENGTH <= text.length(); start++) {
            if (mayBeginAt(text, start)) {
                markFrom(text, start, hidden);
            }
        }
    }

    private void markFrom(String text, int start, BitSet hidden) {
        boolean startsWord = start == 0 || !Character.isLetterOrDigit(text.charAt(start - 1));
        var unused = search(text, start, found -> {
            if (sorted[found.from()].length() == found.length() || (startsWord && isCutShort(text, found))) {
                hidden.set(start, found.position());
            }
            return false;
        });
    }

    /** A stack trace shows only the start of a long argument, such as PHP's {@code 'fifteen-letters...'}. */
    private static boolean isCutShort(String text, Candidates found) {
        int end = found.position();
        return found.length() >= MIN_LENGTH
                && found.length() <= MAX_CUT_LENGTH
                && (text.startsWith("…", end) || (text.startsWith("...", end) && text.charAt(end - 1) != '.'));
    }

    /** If the text ends with the beginning of a secret, the index where that starts. Otherwise the text's length. */
    int startOfUnfinished(String text) {
        for (int start = 0; sorted.length > 0 && start < text.length(); start++) {
            if (mayBeginAt(text, start) && search(text, start, found -> mayContinueAfter(text, found))) {
                return start;
            }
        }
        return text.length();
    }

    private boolean mayContinueAfter(String text, Candidates found) {
        int rest = text.length() - found.position();
        if (rest == 0) {
            return sorted[found.to() - 1].length() > found.length();
        }
        if (text.charAt(found.position()) != '%') {
            return false;
        }
        // The text may end inside an escape. One secret is tried for each character that can come next.
        int index = firstFrom(found, Character.MIN_VALUE);
        while (index < found.to()) {
            String next = Character.toString(sorted[index].codePointAt(found.length()));
            String escape = HexFormat.of().withPrefix("%").formatHex(next.getBytes(StandardCharsets.UTF_8));
            boolean isPunctuation = next.charAt(0) > Byte.MAX_VALUE || !Character.isLetterOrDigit(next.charAt(0));
            if (isPunctuation
                    && rest < escape.length()
                    && text.regionMatches(true, found.position(), escape, 0, rest)) {
                return true;
            }
            index = Math.max(index + 1, narrow(found, next, 0).to());
        }
        return false;
    }

    private boolean mayBeginAt(String text, int start) {
        for (int at = start; at < start + MIN_LENGTH; at++) {
            if (at == text.length() || text.charAt(at) == '%' || text.charAt(at) == '+') {
                return true;
            }
        }
        return beginnings.get(hash(text, start));
    }

    private static int hash(String text, int start) {
        int hash = 0;
        for (int at = start; at < start + MIN_LENGTH; at++) {
            hash = 31 * hash + text.charAt(at);
        }
        return hash & HASH_MASK;
    }

    /**
     * Visits every reading of the text from {@code start} with which a secret begins, until the visitor returns true. An
     * escape and a plus sign each have two readings.
     */
    private boolean search(String text, int start, Predicate<Candidates> visitor) {
        Deque<Candidates> open = new ArrayDeque<>(2);
        open.push(new Candidates(0, sorted.length, 0, start));
        while (!open.isEmpty()) {
            Candidates found = open.pop();
            if (found.from() == found.to()) {
                continue;
            }
            if (visitor.test(found)) {
                return true;
            }
            if (found.position() == text.length()) {
                continue;
            }
            char next = text.charAt(found.position());
            open.push(narrow(found, next, 1));
            if (next == '+') {
                open.push(narrow(found, ' ', 1));
            } else if (next == '%') {
                pushDecoded(text, found, open);
            }
        }
        return false;
    }

    /** Adds the reading of the next escapes as one UTF-8 character, if they are complete. */
    private void pushDecoded(String text, Candidates found, Deque<Candidates> open) {
        int first = escapedByte(text, found.position());
        // The leading ones of the first byte give the number of bytes.
        byte[] bytes = new byte[Math.max(1, Integer.numberOfLeadingZeros(~first & 0xFF) - 24)];
        for (int i = 0; i < bytes.length; i++) {
            int value = escapedByte(text, found.position() + i * ESCAPE_LENGTH);
            if (value < 0) {
                return;
            }
            bytes[i] = (byte) value;
        }
        open.push(narrow(found, new String(bytes, StandardCharsets.UTF_8), bytes.length * ESCAPE_LENGTH));
    }

    /** The value of the {@code %XX} at this index, or -1. */
    private static int escapedByte(String text, int at) {
        boolean isEscape = at + ESCAPE_LENGTH <= text.length()
                && text.charAt(at) == '%'
                && HexFormat.isHexDigit(text.charAt(at + 1))
                && HexFormat.isHexDigit(text.charAt(at + 2));
        return isEscape ? HexFormat.fromHexDigits(text, at + 1, at + ESCAPE_LENGTH) : -1;
    }

    private Candidates narrow(Candidates found, String next, int written) {
        Candidates remaining = found;
        for (int i = 0; i < next.length(); i++) {
            remaining = narrow(remaining, next.charAt(i), i == 0 ? written : 0);
        }
        return remaining;
    }

    /** The candidates that continue with a character, which takes {@code written} characters of the text. */
    private Candidates narrow(Candidates found, char next, int written) {
        return new Candidates(
                firstFrom(found, next), firstFrom(found, next + 1), found.length() + 1, found.position() + written);
    }

    /** The index of the first candidate that continues with this character or a higher one. */
    private int firstFrom(Candidates found, int character) {
        int low = found.from();
        int high = found.to();
        while (low < high) {
            int middle = (low + high) >>> 1;
            String secret = sorted[middle];
            if (secret.length() > found.length() && secret.charAt(found.length()) >= character) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
