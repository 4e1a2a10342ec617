package io.github.indexercoordinator.guard;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.indexercoordinator.config.host.Platform;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Text that passes between the JVM and the operating system. The JVM converts it according to its locale, and silently
 * replaces what it cannot convert.
 *
 * <p>A byte that is not valid UTF-8 is carried in a string as a lone surrogate from U+DC80 to U+DCFF.
 */
public final class NativeText {
    private static final int RAW_BYTE = 0xDC00;
    private static final char REPLACEMENT = '\uFFFD';
    private static final boolean JVM_USES_UTF_8 =
            Charset.defaultCharset().equals(UTF_8) && UTF_8.name().equals(System.getProperty("sun.jnu.encoding"));

    private NativeText() {}

    /** Whether this JVM can pass the text on unchanged. */
    public static boolean survives(String text) {
        if (Platform.isWindows()) {
            return true; // On Windows, Java uses UTF-16 for file names in every locale, and no commands are started.
        }
        return JVM_USES_UTF_8 || text.chars().allMatch(character -> character < 0x80);
    }

    /** The error message for text that does not {@linkplain #survives survive}. */
    public static String refusal(String subject) {
        return subject + " contains non-ASCII characters, which Java would corrupt in the current locale;"
                + " use the indexer-coordinator launcher, or set LC_ALL to an installed UTF-8 locale such as C.UTF-8";
    }

    /** The arguments of {@code main}, with the original bytes where the JVM has replaced invalid UTF-8. */
    public static String[] exactArguments(String[] arguments) throws IOException {
        if (Stream.of(arguments).noneMatch(argument -> argument.indexOf(REPLACEMENT) >= 0)) {
            return arguments;
        }
        String[] words =
                decode(Files.readAllBytes(Path.of("/proc/self/cmdline"))).split("\0", -1);
        int end = words.length - 1;
        String[] exact = Arrays.copyOfRange(words, Math.max(0, end - arguments.length), end);
        if (!Stream.of(exact)
                .map(word -> new String(encode(word), UTF_8))
                .toList()
                .equals(List.of(arguments))) {
            throw new IOException("an argument is not valid UTF-8 and does not come from the command line");
        }
        return exact;
    }

    static boolean hasRawBytes(String text) {
        return text.codePoints().anyMatch(NativeText::isRawByte);
    }

    /** An ASCII word that bash and BusyBox ash expand to exactly the bytes of the text. */
    static String shellWord(String text) {
        StringBuilder word = new StringBuilder("$'");
        for (byte value : encode(text)) {
            if (value >= ' ' && value <= '~' && value != '\\' && value != '\'') {
                word.append((char) value);
            } else {
                word.append("\\%03o".formatted(Byte.toUnsignedInt(value)));
            }
        }
        return word.append('\'').toString();
    }

    private static String decode(byte[] bytes) {
        CharsetDecoder decoder = UTF_8.newDecoder();
        ByteBuffer input = ByteBuffer.wrap(bytes);
        CharBuffer output = CharBuffer.allocate(bytes.length);
        while (decoder.decode(input, output, /* endOfInput= */ true).isError()) {
            output.put((char) (RAW_BYTE + Byte.toUnsignedInt(input.get())));
        }
        return output.flip().toString();
    }

    private static byte[] encode(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        text.codePoints().forEach(codePoint -> {
            if (isRawByte(codePoint)) {
                bytes.write(codePoint - RAW_BYTE);
            } else {
                bytes.writeBytes(Character.toString(codePoint).getBytes(UTF_8));
            }
        });
        return bytes.toByteArray();
    }

    private static boolean isRawByte(int codePoint) {
        return codePoint >= RAW_BYTE + 0x80 && codePoint <= RAW_BYTE + 0xFF;
    }
}
