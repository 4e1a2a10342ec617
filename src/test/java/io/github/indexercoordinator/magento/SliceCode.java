package io.github.indexercoordinator.magento;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.List;

/**
 * Runs PHP code that can load only the classes in the {@code Slice} directory, and needs neither Magento nor a
 * database.
 */
final class SliceCode {
    private static final String PRELUDE = """
            namespace IndexerCoordinator\\Cron\\Slice;
            spl_autoload_register(fn ($class) =>
                require 'src/main/resources/magento/Slice/' . substr($class, strlen(__NAMESPACE__) + 1) . '.php');
            """;

    private SliceCode() {}

    /** Runs the code, and returns its standard output and standard error. */
    static String run(String code, String... arguments) throws Exception {
        assumeTrue(new ProcessBuilder("sh", "-c", "command -v php").start().waitFor() == 0, "needs php");
        List<String> command = new ArrayList<>(List.of("php", "-r", PRELUDE + code, "--"));
        command.addAll(List.of(arguments));
        Process php = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(php.getInputStream().readAllBytes(), UTF_8);
    }
}
