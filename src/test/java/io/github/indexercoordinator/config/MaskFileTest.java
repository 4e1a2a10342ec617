package io.github.indexercoordinator.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MaskFileTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
        export DB_PASSWORD=hunter2 # note                       ¦ hunter2
        DB_PASSWORD=hunter2#note                                ¦ hunter2
        DB_PASSWORD=hun#ter2                                    ¦ hun#ter2
        database.default.password = hunter2                     ¦ hunter2
        [db]⏎; note⏎password = hunter2 ; note                   ¦ hunter2
        NAME⏎API_TOKEN: 'hunter2'                               ¦ hunter2
        API_TOKEN=hunt\\⏎er2                                    ¦ hunter2
        DIRECTORY=C:\\⏎API_TOKEN=hunter2                        ¦ hunter2
        API_TOKEN=`hunter2`                                     ¦ hunter2
        API_TOKEN="hun\\"ter2"                                  ¦ hun"ter2
        API_TOKEN='hun\\'ter2'                                  ¦ hun'ter2
        API_TOKEN=hun$$ter2                                     ¦ hun$ter2
        PRIVATE_KEY="BEGIN⏎hunter2⏎END"                         ¦ hunter2
        API_TOKEN=hunter2⏎API_TOKEN=other                       ¦ hunter2
        A=hunter2⏎DATABASE_URL="mysql://app:${A}@${HOST}/shop"  ¦ hunter2
        APP_KEY=base64:aHVudGVyMg==                             ¦ aHVudGVyMg==
        API_TOKEN=${UNSET:-hunter2}                             ¦ hunter2
        INDEXER_ID=1⏎PATH=$PATH:/opt⏎NONCE_SALT=hunter2         ¦ hunter2
        """)
    void maskFileSecretsAreMaskedInCommonFileSyntaxes(String text, String secret) throws Exception {
        for (byte[] bytes : new byte[][] {
            text.replace('⏎', '\n').getBytes(ISO_8859_1),
            (text + "⏎").replace("⏎", "\r\n").getBytes(UTF_16)
        }) {
            MaskFile file = read(bytes);

            assertThat(file.warnings()).isEmpty();
            assertThat(masked(file, "<" + secret + "> shop")).isEqualTo("<***> shop");
        }
    }

    @Test
    void malformedMaskFileLinesAreReportedAndSkipped() throws Exception {
        MaskFile file =
                read("A=\"hunter1\nsome words é\nAPI_TOKEN=\"hunter2\"\nauth.username=admin\n".getBytes(ISO_8859_1));

        assertThat(file.warnings())
                .singleElement()
                .asString()
                .startsWith(folder.resolve(".env") + ":1, 2: ")
                .doesNotContain("hunter");
        assertThat(masked(file, "admin hunter2")).isEqualTo("admin ***");
    }

    @Test
    void missingMaskFileDoesNotDisableTheOtherMaskFiles() throws Exception {
        Files.writeString(folder.resolve(".env"), "API_TOKEN=hunter2");

        MaskFile file = read("[.env.local, .env]");

        assertThat(file.warnings()).singleElement().asString().contains(".env.local does not exist");
        assertThat(masked(file, "hunter2")).isEqualTo("***");
    }

    @Test
    void variableReferencesInAMaskFileCannotExhaustMemory() throws Exception {
        String doubling =
                IntStream.range(0, 100).mapToObj(line -> "KEY=${KEY}${KEY}").collect(Collectors.joining("\n"));

        assertThat(read(("KEY=hunter2\n" + doubling).getBytes(ISO_8859_1)).secrets())
                .contains("hunter2");
    }

    @Test
    void manyReferencesToALongValueCannotExhaustMemory() throws Exception {
        String references = IntStream.range(0, 5_000)
                .mapToObj(line -> "KEY" + line + "=$LONG." + line + "\n")
                .collect(Collectors.joining());

        MaskFile file = read(("LONG=" + "x".repeat(1_000) + "\n" + references).getBytes(ISO_8859_1));

        assertThat(file.secrets().stream().mapToInt(String::length).sum()).isLessThan(1 << 20);
    }

    @Test
    void dotenvFilesAreMaskedByDefaultWithoutAWarning() throws Exception {
        Files.writeString(folder.resolve(".env"), "APP_ENV=production\nUSE_AUTH=true\nA=hunter2\nnot a variable");
        Files.writeString(folder.resolve(".env.local"), "DB_PASSWORD=${A}");

        MaskFile file = MaskFile.readForRun(job("")).join();

        assertThat(masked(file, "hunter2 production true")).isEqualTo("*** production true");
        assertThat(file.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "true",
                "mkdir .env",
                "mkfifo .env",
                "ln -s .env .env",
                "ln -s /dev/zero .env",
                "truncate -s 2M .env"
            })
    void unusableDefaultFileIsSkippedWithoutAWarning(String setup) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", setup)
                        .directory(folder.toFile())
                        .start()
                        .waitFor())
                .isZero();
        Files.writeString(folder.resolve(".env.local"), "API_TOKEN=hunter2");

        MaskFile file = MaskFile.read(job(""));

        assertThat(file.secrets()).containsExactly("hunter2");
        assertThat(file.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {".env.prod", ".env.prod.local", ".env.production", ".env.production.local"})
    void productionFilesAreMaskedByDefault(String name) throws Exception {
        Files.writeString(folder.resolve(name), "DB_PASSWORD=hunter2");

        assertThat(MaskFile.read(job("")).secrets()).containsExactly("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cd app && work", "cd \"FOLDER/app\" || exit 1; work", "(cd FOLDER/app/ && work) > log"})
    void defaultFilesAreAlsoReadAfterALeadingCd(String line) throws Exception {
        Files.writeString(folder.resolve(".env"), "API_TOKEN=hunter2");
        Files.writeString(Files.createDirectory(folder.resolve("app")).resolve(".env"), "API_TOKEN=swordfish");
        String command = "command: '" + line.replace("FOLDER", folder.toString()) + "'";

        assertThat(MaskFile.readForRun(job(command)).join().secrets())
                .containsExactlyInAnyOrder("hunter2", "swordfish");
        assertThat(MaskFile.read(job(command + ", maskFile: .env")).secrets()).containsExactly("hunter2");
    }

    @Test
    void maskFileReplacesTheDefaultFiles() throws Exception {
        Files.writeString(folder.resolve(".env"), "API_TOKEN=hunter2");

        assertThat(read("[]").secrets()).isEmpty();
        assertThat(read("other.env").secrets()).isEmpty();
        assertThat(read("[.env, .env.local]").warnings()).hasSize(1);
    }

    private static String masked(MaskFile file, String output) {
        return new Redactor().withSecrets(file.secrets()).redact(output);
    }

    private MaskFile read(byte[] content) throws Exception {
        Files.write(folder.resolve(".env"), content);
        return read(".env");
    }

    private MaskFile read(String files) throws Exception {
        return MaskFile.read(job("maskFile: " + files));
    }

    private IndexerSettings job(String settings) {
        return new LoadedConfiguration(folder)
                .indexer("a", "jobs: { a: { directory: '" + folder + "', " + settings + " } }");
    }
}
