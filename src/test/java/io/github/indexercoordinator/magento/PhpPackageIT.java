package io.github.indexercoordinator.magento;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.config.host.Version;
import io.github.indexercoordinator.magento.plan.PhpScript;
import io.vertx.core.Future;
import java.io.ByteArrayInputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.DeflaterInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The PHP package reaches PHP intact, and refers only to types that exist. */
final class PhpPackageIT {
    private static final Path SOURCES = Path.of("src/main/resources/magento").toAbsolutePath();
    private static final Path FAKES = Path.of("src/test/php").toAbsolutePath();
    /** Linux's limits on the size of one argument and of a whole command, with the default stack size. */
    private static final int ARGUMENT_BYTES = 128 * 1024;

    private static final int COMMAND_BYTES = 2 * 1024 * 1024;

    @TempDir
    private Path shop;

    @ParameterizedTest
    @EnumSource
    void phpCommandUsesLessThanHalfOfEachSizeLimit(PhpScript script) {
        List<Integer> sizes = script.command(List.of("php"), List.of()).stream()
                .map(word -> word.getBytes(UTF_8).length + 1)
                .toList();

        assertThat(sizes).allMatch(size -> size < ARGUMENT_BYTES / 2);
        assertThat(sizes.stream().mapToInt(size -> size).sum()).isLessThan(COMMAND_BYTES / 2);
    }

    /** A node can pass non-ASCII characters only in a UTF-8 locale. */
    @ParameterizedTest
    @EnumSource
    void phpCommandIsAscii(PhpScript script) {
        assertThat(String.join("", script.command(List.of("php"), List.of()))).matches("\\p{ASCII}*");
    }

    static Stream<String> classPaths() {
        String jar = "target/indexer-coordinator";
        return Stream.of("target/classes", jar + ".jar", jar + "-" + Version.current() + ".jar");
    }

    @ParameterizedTest
    @MethodSource("classPaths")
    void everyPhpClassIsFoundOnTheClassPath(String classPath) throws Exception {
        URL vertx = Future.class.getProtectionDomain().getCodeSource().getLocation();
        URL[] urls = {Path.of(classPath).toUri().toURL(), vertx};
        List<String> expected = sources().stream()
                .map(file -> SOURCES.relativize(Path.of(file)).toString())
                .filter(path -> path.contains("/"))
                .toList();
        try (URLClassLoader classes = new URLClassLoader(urls, ClassLoader.getPlatformClassLoader())) {
            Class<?> scripts = classes.loadClass(PhpScript.class.getName());
            List<?> command = (List<?>) scripts.getMethod("command", List.class, Collection.class)
                    .invoke(scripts.getEnumConstants()[0], List.of("php"), List.of());

            assertThat(command.stream()
                            .map(word -> word.toString().lines().findFirst().orElseThrow()))
                    .containsAll(expected);
        }
    }

    @Test
    void everyTypeThatThePhpCodeReferencesCanBeLoaded() throws Exception {
        assertThat(run(Files.readString(FAKES.resolve("load-classes.php")), sources()))
                .isEmpty();
    }

    @Test
    void classLoadingCheckReportsUnknownTypes() throws Exception {
        Path misspelled = Files.writeString(shop.resolve("A.php"), """
                <?php
                namespace IndexerCoordinator\\Cron\\View;
                use Magento\\Framework\\App\\FlagManager;
                new ViewsPass(new Shop(FlagManager::class));
                """);

        assertThat(run(Files.readString(FAKES.resolve("load-classes.php")), List.of(misspelled.toString())))
                .isEqualTo("""
                        A.php: Magento\\Framework\\App\\FlagManager
                        A.php: IndexerCoordinator\\Cron\\View\\Shop
                        """);
    }

    @Test
    void errorDescriptionOmitsACauseThatTheMessageAlreadyQuotes() throws Exception {
        assertThat(run("""
                <?php
                $query = new Exception('no such table, query was: SELECT 1', 0, new Exception('no such table'));
                echo IndexerCoordinator\\Cron\\Shop\\Shop::describe(new Exception('cannot index', 0, $query));
                """, List.of())).isEqualTo("cannot index: no such table, query was: SELECT 1");
    }

    @Test
    void phpErrorNamesItsFileAndLine() throws Exception {
        List<String> lines = Files.readAllLines(SOURCES.resolve("Catalog/Ids.php"));
        int line = lines.indexOf("    public static function distinct(array $ids): array") + 1;

        assertThat(run("<?php IndexerCoordinator\\Cron\\Catalog\\Ids::distinct(1);", List.of()))
                .contains("indexer-coordinator://Catalog/Ids.php:" + line + "\n");
    }

    @Test
    void scriptSeesOnlyItsOwnArguments() throws Exception {
        String script = "<?php echo implode('|', [$_SERVER['argc'], ...array_slice($_SERVER['argv'], 1)]);";

        assertThat(run(script, List.of("--views-only", "--", "a=1"))).isEqualTo("4|--views-only|--|a=1");
    }

    @Test
    void packageRunsWithoutStreamWrappers() throws Exception {
        List<String> php = List.of("php", "-d", "disable_functions=stream_wrapper_register");

        assertThat(run(php, "<?php echo IndexerCoordinator\\Cron\\Catalog\\Ids::distinct([7])[0];", List.of()))
                .isEqualTo("7");
    }

    @Test
    void isFileOnAPackagePathCausesNoWarning() throws Exception {
        assertThat(run("<?php var_export(is_file(__FILE__));", List.of())).isEqualTo("false");
    }

    /**
     * Wrappers such as {@code su -c} and {@code ssh} join the arguments. The whole command must then fit in the size
     * limit of one argument.
     */
    @ParameterizedTest
    @ValueSource(strings = {"php", "as-shop-user"})
    void packageRunsThroughAWrapperThatJoinsTheArguments(String name, @TempDir Path bin) throws Exception {
        Path wrapper = Files.writeString(
                bin.resolve(name),
                "#!/usr/bin/env bash\nexec bash -c \"php -d display_errors=1 $(printf '%q ' \"$@\")\"");
        assertThat(wrapper.toFile().setExecutable(true)).isTrue();

        List<String> command = PhpScript.UPDATE_VIEWS.command(List.of(wrapper.toString()), List.of());

        // The fake application fails because it has no database here. A stack frame from the package proves that the
        // script ran.
        assertThat(execute(command)).contains("indexer-coordinator://Shop/Shop.php(");
        assertThat(String.join(" ", command).length()).isLessThan(ARGUMENT_BYTES * 3 / 4);
    }

    private static List<String> sources() throws Exception {
        try (Stream<Path> files = Files.walk(SOURCES)) {
            return files.filter(Files::isRegularFile).map(Path::toString).toList();
        }
    }

    private String run(String script, List<String> arguments) throws Exception {
        return run(List.of("php", "-d", "display_errors=1"), script, arguments);
    }

    /** Runs the package with {@code script} in place of {@code update-views.php}, and returns the output. */
    private String run(List<String> php, String script, List<String> arguments) throws Exception {
        List<String> command = new ArrayList<>(PhpScript.UPDATE_VIEWS.command(php, arguments));
        byte[] compressed = new DeflaterInputStream(new ByteArrayInputStream(script.getBytes(UTF_8))).readAllBytes();
        String replacement = "update-views.php\n" + Base64.getEncoder().encodeToString(compressed);
        command.replaceAll(word -> word.startsWith("update-views.php\n") ? replacement : word);
        return execute(command);
    }

    private String execute(List<String> command) throws Exception {
        assumeTrue(new ProcessBuilder("sh", "-c", "command -v php").start().waitFor() == 0, "needs php");
        Files.createDirectories(shop.resolve("app"));
        Files.createSymbolicLink(shop.resolve("app/bootstrap.php"), FAKES.resolve("application/bootstrap.php"));
        Files.writeString(Files.createDirectories(shop.resolve("var")).resolve("walker"), "standard");
        Process process = new ProcessBuilder(command)
                .directory(shop.toFile())
                .redirectErrorStream(true)
                .start();
        return new String(process.getInputStream().readAllBytes(), UTF_8);
    }
}
