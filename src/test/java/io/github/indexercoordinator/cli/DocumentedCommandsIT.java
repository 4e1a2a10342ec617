package io.github.indexercoordinator.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.ClassArchive;
import io.github.indexercoordinator.testing.MarkdownPage;
import io.github.indexercoordinator.testing.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the documented commands against a test node. Only single calls of the CLI and {@code curl} qualify, so
 * installation steps never run. {@code curl} is replaced by a stub that reaches only the test's node.
 * {@code RedisRecipesIT} runs the calls of {@code redis-cli}.
 */
@Tag("slow")
final class DocumentedCommandsIT {
    private static final Pattern COMMAND = Pattern.compile("(?:indexer-coordinator|curl) [^;&|<>`(]*");
    /** Commands that never exit, change a shop, or name their own node or configuration. */
    private static final Pattern EXCLUDED =
            Pattern.compile("--follow|--node|--config| -c |coordinator (?:run|watch|magento|reindex)\\b");
    /** A prompt, crontab schedule or change of user before a command, or a comment after it. */
    private static final Pattern DECORATION =
            Pattern.compile("^ *(?:\\$ |(?:[*/0-9]+ +){5})?(?:sudo -u www-data )?| +# .*");

    /** A program that exec starts by its absolute path, so a stub on the PATH cannot replace it. */
    private static final Pattern INSTALLED_PROGRAM = Pattern.compile(" -- /\\S+");

    private static final String SETTINGS = """
            redis: { waitAfterStart: false, uris: ["%s"] }
            defaults: { command: ["true"], directory: /tmp }
            notify: { targets: [{ command: [cat] }] }
            indexers: { feed: {}, product_feed: {}, catalog_product_price: { group: catalog }, index_cron: {},
                feed_de: {}, backup: {}, low_stock: {}, sales_report: {}, thumbnails: {} }
            """;

    @Test
    void documentedCommandsSucceed() throws Exception {
        List<String> commands = commands();
        assertTrue(commands.size() > 20, commands::toString);
        try (Site site = new Site("documented")) {
            site.startRedis();
            site.startNodes(SETTINGS.formatted(site.redis().uri()), "web1");
            Path programs = programs(site);
            List<String> failed = new ArrayList<>();
            for (String command : commands) {
                Path outputFile = site.folder().resolve("said.txt");
                int code = type(command, site, programs, outputFile);
                if (code != 0) {
                    failed.add(command + "\n" + code + ": " + Files.readString(outputFile));
                }
            }
            assertTrue(failed.isEmpty(), () -> String.join("\n", failed));
        }
    }

    private static List<String> commands() throws IOException {
        return MarkdownPage.manual().stream()
                .flatMap(page -> page.codeLines().stream())
                .map(line -> DECORATION.matcher(line).replaceAll(""))
                .filter(COMMAND.asMatchPredicate())
                .filter(EXCLUDED.asPredicate().negate())
                .map(line -> INSTALLED_PROGRAM.matcher(line).replaceFirst(" -- true"))
                .toList();
    }

    /** Creates stubs for the programs that the commands call, and returns the directory to add to the PATH. */
    private static Path programs(Site site) throws IOException {
        Path folder = Files.createDirectories(site.folder().resolve("programs"));
        Files.createDirectories(site.folder().resolve("bin"));
        program(folder.resolve("indexer-coordinator"), "exec '%s' \"$@\"".formatted(script()));
        program(folder.resolve("curl"), """
                for url; do [[ $url == http://* ]] && break; done
                exec 3<>/dev/tcp/127.0.0.1/%d
                printf 'GET /%%s HTTP/1.0\\r\\nHost: 127.0.0.1\\r\\n\\r\\n' "${url#http://*/}" >&3
                read -r -t 10 answer <&3
                echo "$answer"
                [[ $answer == *' 200 '* ]]""".formatted(site.node("web1").port()));
        for (String work : List.of("programs/php", "bin/magento", "deploy")) {
            program(site.folder().resolve(work), "true");
        }
        return folder;
    }

    private static Path script() {
        return Path.of("scripts", "indexer-coordinator").toAbsolutePath();
    }

    private static void program(Path file, String text) throws IOException {
        Files.writeString(file, "#!/usr/bin/env bash\n" + text + "\n");
        assertTrue(file.toFile().setExecutable(true));
    }

    private static int type(String command, Site site, Path programs, Path outputFile) throws Exception {
        ProcessBuilder shell = new ProcessBuilder("bash", "-c", command)
                .directory(site.folder().toFile())
                .redirectErrorStream(true)
                .redirectOutput(outputFile.toFile());
        shell.environment().put("PATH", programs + ":" + System.getenv("PATH"));
        shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
        shell.environment()
                .put("COORDINATOR_CONFIG", site.folder().resolve("web1.yaml").toString());
        shell.environment().put("XDG_CACHE_HOME", "/dev/null");
        // The launcher splits JAVA_OPTS at spaces, which the path of the clone may contain.
        shell.environment()
                .put(
                        "JAVA_OPTS",
                        ClassArchive.options().stream()
                                .filter(option -> !option.contains(" "))
                                .collect(Collectors.joining(" ")));
        Process typed = shell.start();
        if (!typed.waitFor(60, TimeUnit.SECONDS)) {
            typed.destroyForcibly().onExit().join();
            throw new AssertionError("no end of " + command);
        }
        return typed.exitValue();
    }
}
