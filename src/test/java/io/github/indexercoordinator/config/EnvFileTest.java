package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EnvFileTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        A=plain words              ¦ plain words
        ⏎# note⏎  export A = b # c ¦ b
        A=b#c⏎export A             ¦ b#c
        set -a⏎A='b'"'"'c';⏎set +a ¦ b'c
        A=#c                       ¦ #c
        A= # c                     ¦ ´´
        A=first⏎A=$HOME `id` \\n=  ¦ $HOME `id` \\n=
        A=' "${B}" # \\' # c       ¦ ´ "${B}" # \\´
        A='it'\\''s'               ¦ it's
        A="say \\"$(id)\\" \\n"    ¦ say "$(id)" \\n
        A="one⏎⏎# B=two⏎"          ¦ one⏎⏎# B=two⏎
        """)
    void envFileValueIsReadLiterally(String text, String value) throws Exception {
        Map<String, String> expected = Map.of("A", value.replace('⏎', '\n'));

        assertThat(read(text.replace('⏎', '\n'))).isEqualTo(expected);
        assertThat(read("\uFEFF" + text.replace("⏎", "\r\n") + "\r\n")).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hunter2",
                "A: hunter2",
                "export A=1 B=hunter2",
                "A='hunter2",
                "A=\"hunter2\nB=\"c\"",
                "A='a'hunter2",
                "INDEXER_ID=hunter2",
                "PATH=$hunter2",
                "A=hunter2\0",
                "A=“hunter2”"
            })
    void envFileErrorNamesTheLineWithoutShowingItsContent(String line) {
        assertThatThrownBy(() -> read("OK='1\n2'\n" + line))
                .hasMessageStartingWith(folder.resolve(".env") + ":3: ")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void envFileAndValueSizesAreLimited() throws Exception {
        assertThat(read("A=" + "a ".repeat(50_000) + "\nB=\"" + "\\\"a".repeat(50_000) + '"'))
                .containsOnlyKeys("A", "B");
        assertThatThrownBy(() -> read("A=" + "a".repeat(200_000))).hasMessageContaining(".env:1: ");
        assertThatThrownBy(() -> read("#".repeat(2_000_000))).hasMessageEndingWith("is larger than 1 MiB");
    }

    @Test
    void keyWithEscapedLineBreaksIsMaskedLineByLine() throws Exception {
        assertThat(new Redactor()
                        .with(read("PRIVATE_KEY=\"BEGIN\\nhunter2\\nEND\""))
                        .redact("hunter2"))
                .isEqualTo("***");
    }

    @Test
    void envFileReferenceOutsideSingleQuotesCausesAWarning() throws Exception {
        String text = "A='${hunter2}\n'\nB=\"mysql://app@${A}/hunter2\"\n# ${C}\nD=\"\\${A}\"\nE=${A}\nF=1 # ${A}";

        assertThat(content(text, ".env").warnings())
                .singleElement()
                .asString()
                .startsWith(folder.resolve(".env") + ":3, 6: ")
                .doesNotContain("hunter2");
    }

    @Test
    void unlistedEnvLocalFileCausesAWarning() throws Exception {
        new LoadedConfiguration(folder).write(".env.local", "APP_ENV=prod");

        assertThat(content("APP_ENV=dev", ".env").warnings())
                .singleElement()
                .asString()
                .contains(".env.local", "maskFile");
        assertThat(content("APP_ENV=dev", "[.env, ./.env.local]").warnings()).isEmpty();
    }

    private Map<String, String> read(String text) throws IOException {
        return content(text, ".env").variables();
    }

    private EnvFile.Content content(String text, String files) throws IOException {
        LoadedConfiguration load = new LoadedConfiguration(folder);
        load.write(".env", text);
        return EnvFile.read(load.indexer("a", "jobs: { a: { directory: '" + folder + "', envFile: " + files + " } }"));
    }
}
