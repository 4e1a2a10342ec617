package io.github.indexercoordinator.config.host;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FileContentTest {
    private static final String TEXT = "ä😀\r\nb\r";

    @Test
    void oversizedFileIsRejectedRatherThanTruncated(@TempDir Path folder) throws Exception {
        Path file = Files.write(folder.resolve("ca.pem"), new byte[1 << 20]);
        assertEquals(1 << 20, FileContent.read(file).length);
        Files.write(file, new byte[(1 << 20) + 1]);
        Exception refused = assertThrows(FileContent.Unreadable.class, () -> FileContent.read(file));
        assertEquals(file + " is larger than 1 MiB", refused.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMarkSelectsTheEncodingAndIsDropped(Charset charset) throws Exception {
        byte[] bytes = ("\uFEFF" + TEXT).getBytes(charset);

        assertThat(FileContent.decode(bytes)).isEqualTo(TEXT);
        assertThat(FileContent.decodeLeniently(bytes)).isEqualTo(TEXT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", TEXT})
    void fileWithoutAMarkIsUtf8(String text) throws Exception {
        assertThat(FileContent.decode(text.getBytes(UTF_8))).isEqualTo(text);
        assertThat(FileContent.decodeLeniently(text.getBytes(UTF_8))).isEqualTo(text);
    }

    @Test
    void invalidByteIsRefusedOrReplaced() {
        byte[] bytes = "# für\nA=1".getBytes(ISO_8859_1);

        assertThatThrownBy(() -> FileContent.decode(bytes)).isInstanceOf(CharacterCodingException.class);
        assertThat(FileContent.decodeLeniently(bytes)).isEqualTo("# f\uFFFDr\nA=1");
    }

    @Test
    void markIsDroppedEvenIfALaterByteIsInvalid() {
        byte[] bytes = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf, 'a', (byte) 0xfc};

        assertThat(FileContent.decodeLeniently(bytes)).isEqualTo("a\uFFFD");
    }
}
